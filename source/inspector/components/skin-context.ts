import { createContext } from 'react';
import { darkSkin } from '../theme/skin.js';

export const SkinContext = createContext(darkSkin);
