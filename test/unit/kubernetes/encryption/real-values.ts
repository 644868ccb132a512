/** Values that kube-apiserver 1.34 wrote with the keys of `testKey` and `startKmsPlugin`. The uids are kubectl's. */
export const realValues = [
  {
    key: '/registry/secrets/default/one',
    provider: 'aescbc',
    keyName: 'aescbckey-2025-03-09T09:46:54+01:00',
    uid: '09c96bae-cc5e-4594-b91e-e1ef422ace6c',
    value: Buffer.from(
      `azhzOmVuYzphZXNjYmM6djE6YWVzY2Jja2V5LTIwMjUtMDMtMDlUMDk6NDY6NTQrMDE6MDA66HlAuBMGi2xaCHrtqohqSNiz
      TmwgZz4JGSN4seGp5jcUOds3aGbxZm4u/pq92NdBSXDIj9+udwUxj5GOpwIRX4b6V3SV3/IllZwOrVQuLbkNykmEd6yp7/8C
      PpPdzOvtAeT9upFVsnjyGMhW4LfM8krrws2Hjpw4d41ldTuHzc7LXx5nCj8qIp0aOlTaRSSUcXG7shP0iAZEzJwqnhpliiiX
      6alQiWcOJXtvNEir7h2TZOpcKZ3Pll8d69d2hbt/V6ttWBp9mWO7+Kr1IFoFbe8RoGcNuEpOAH27UYpHo7kKFopfOZV+pYNv
      6delvGkqJ+Fxz7Q4Wiu3Y7ALMwCP0A==`,
      'base64',
    ),
  },
  {
    key: '/registry/configmaps/default/one',
    provider: 'aesgcm',
    keyName: 'key1',
    uid: '323b23d4-67a3-4eaa-8f21-d739f936e5e3',
    value: Buffer.from(
      `azhzOmVuYzphZXNnY206djE6a2V5MTpPw5wFEPCbVBiD9cHP6/kHYVI7kBfbQ+95uggz/FSzVfhRCb39mclpK6n7TP8mc0ti
      hQXtqdZNFRhO2NzxKNop8csI+G67KZR6NPHTL5loqRMN+7od/JuweNWP2YORplUIgdhk+MT1krU8nX3sdSZ5X0E6WCj8hhuR
      3BBbvrYkJfUMq4RiT2UlimLzmyLBUaVOe+fmjkNTL79vLFGjrajzZKSyT6+aeUP+Jh+32h/3AsOSDHBh0P2oyYA+gXuzQAFk
      mkw+QUmalfx3wJqtcBvQgJ+fUKMZt81okTrHBm0=`,
      'base64',
    ),
  },
  {
    key: '/registry/serviceaccounts/default/one',
    provider: 'secretbox',
    keyName: 'key1',
    uid: '1fdccb86-9897-49eb-9457-e590cff51442',
    value: Buffer.from(
      `azhzOmVuYzpzZWNyZXRib3g6djE6a2V5MTpm+2Y9eaFJ0vm5w1HrnztV0x8kYkzq0clvgVPxrVirlgChSzLdpNdcqBP6uFkz
      dbZsBB52l9cWtBwcX1c+781PO1viO35IfPN8z77lDVsQefd+alF+cMs/K5HCfVw8K2yr0RORMmaZoxquZDcWmiXPYV/T8t01
      Fk74yAenKZRpxw6WavJqp28TvqrPnP1457s=`,
      'base64',
    ),
  },
  {
    key: '/registry/podtemplates/default/one',
    provider: 'kms v1',
    keyName: 'old:vault',
    uid: 'dbd8c062-94ef-4821-9cef-02306619ae3e',
    value: Buffer.from(
      `azhzOmVuYzprbXM6djE6b2xkOnZhdWx0OgA8w5ulTu1M19NkNS8LKMZW1jqf2aFi4Zj4uBtTTse04DEEc4o3PAz+mh/cqrWn
      C6hqV0hyWywCotUeFYjze8Re+0IH/9Rj+YXIHmyLWrKUAgcL4xNunCe8pWKeEJ27HfBo6w94dw30oVZido0xqr99ls7mmCN5
      DbzZb/I2vswsTZrKSyqRNVXdQFunHqOoyDHFuxa2QrUbGxr4CI8czk0LO/w86Aji8av4YordIJ8xKyQyPlx8S+h5O5iuPFD/
      fAILW5ttSOhHNYrv2zJIxDJorkBdiYHn+glgnBjv7TjNCN/nHEdUDUx/DKjrB/8aH99ZjjhyFDm3l7DIZGlk8IO31hTB2W+9
      vYp/Hg3Y+FgsaTwCTpAyO86D/PrVkzTbv7xH6b1sXY9/0VCUXeyrZXKJD6QEXXo4c1sfw/pwBVXHIsnJ613e5NjSrKAFKBjj
      XSQZ6ZKFHxUfDGks4jzLIMpt/Xf4kT0AlA1pdkDmzpZ4MEpRcK0I/rKfltXb6igO2b+3e1vo/cwWT+3+TKXz4ZY1il7sIUD0
      e24G4WeBCgUJZvpuMWU9+S1qZsoOndJkmy9F3kbFxcS9ud4vjQr6OYoAuss/I6A3jyT6i33hQBK/0o2WN7dqit9qEpxcL+cn
      STiuabZReqgf8LEdTCxdQglAriOo59PK7BxbXqyBPhZ7HrZVPXFKe0UgAac/nCO18ibsIwomdHhmD3ZI6p6Cm1HmKzMuc/xF
      dWKvKgu23gculdz+G3aizLUX+fH6v1hdxpsHo2AoVi8hDnaksHjUQ8oYn3qfdNHE2SKY6JK9FYJ/0F4crUhyjtywNK3nSaUc
      LZM8jOCnHsWACSOrbB9W7erPIEkFxltK3iUpmjvEjtpzNg5LxM+bjcL4FkIPkjhiRS7/qV4mQdJ8a2PoFJZVB+aQ8OqVVNdw
      dew1VQjdyFyU3E8lY58KgwohHt3O+VPNFLkayn32jZRHNm9Fa4OXZKtvhpxJDa6TcaH2/YFIqnzSYLjOwzpJtrXXvXuKnIbw
      g3FYEl6R`,
      'base64',
    ),
  },
  {
    key: '/registry/ingress/default/one',
    provider: 'kms v2',
    keyName: 'vault',
    uid: '94748d8d-0069-4053-81b6-245f8ccbfc8a',
    value: Buffer.from(
      `azhzOmVuYzprbXM6djI6dmF1bHQ6CuUCBTvzDhoAEDGwK77UJTI9ay0yI2u15ri2kuPO9PkQWtLdTNoNj/wIfdir6XQICnfU
      1Li5m7ch/uLbyAaY1766CdNcGGq2NhzsOQ78yWUAV6W0ND6FPxVh5BCEO1AfhB6LVfHKy6V/ZNKHhOcPfXr/HLG5Pr5Y7NJ4
      BPp96wu+HVlO2rF4Tyn6Dbmjbypv/h9txU6biSdrHKJWS62+gt3z8rAWKrGShm4wjI6Ifmgajt1oS3y41Xsqvpb1G8Ic26t9
      V3/wbtVLC5CJhz8zKd0wkTdKDwxHreTLdOUchCFOjTkqiSSe3YQ0oyraZVMFt/KTy4MO87Q/Orv5qJELOH3KRljRRe1nOjPQ
      L4KK5MG6tSq+rnF8bwL4NkuNh0ajhrXHCDFLk0pec4t4Xmr8w4j3Pnf3ovbPWZzgfcU7Tp3KF+BP6wMsye2V1Mz4k8lRjliI
      byzO1bz5Vc19yPKpNHQkfqh0W6LPEgVrZWstMRo8gDJLKyweLqrN0S9yVGsmHwAdPS1VhMn3M0dmml4tInH1n7a7PTd4He84
      P+Xl+7IdJELmSJx9KjOXnn9yIhwKF3ZlcnNpb24ua21zLmV4YW1wbGUuY29tEgExKAE=`,
      'base64',
    ),
  },
] as const;
