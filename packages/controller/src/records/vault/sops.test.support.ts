import { execFileSync } from 'node:child_process';
import { installed } from '@shoal/common/testing/needs';
import type { Test } from 'tap';

/** Runs the real sops with one creation rule. Needs `sops`. */
export function encrypt(t: Test, file: string, text: string, rule: object): string {
  const cwd = t.testdir({ [file]: text, '.sops.yaml': JSON.stringify({ creation_rules: [rule] }) });
  const env = { HOME: cwd, SOPS_DISABLE_VERSION_CHECK: '1' };
  return execFileSync(installed<{ sops: string }>('sops').sops, ['encrypt', file], { cwd, env }).toString();
}

// sops 3.13.1 wrote the files below.

/** The `secrets.key` of the cluster that they are for. */
export const sealingKey: Buffer = Buffer.alloc(32, 7);
/** What they were encrypted for. */
export const recipient = 'age19yptjxzyv75p35yrmth4qu8y0jwhmkw770mwj3htxvqn8c04sens0n8kms';

/** Comments, nesting, a list, several types and two recipients. */
export const mixedYaml = `#ENC[AES256_GCM,data:QQgbkEepDxN3Og==,iv:jcxf0ZyQcDCEMKoOtaxlQcM+rKYizs7SiLH4Kbm0blk=,tag:PPnu+o5qZQ8CYr4Ikc+1cw==,type:comment]
page: ENC[AES256_GCM,data:g+tuekZ7vuUSUY8=,iv:sy0skErFt65PLJ/AgLfYhpPlp18iy7B7kSr8tsL2gJk=,tag:t+zKbiseczAZbEnpqVBp+Q==,type:str]
"10": ENC[AES256_GCM,data:NBsPsddp2w==,iv:cVthTBes84bvEb2DWsXGgav4DtpsxsIS1AnoGDkl9No=,tag:4PwYhHbNuVKNN4AEyIW+sw==,type:str]
db:
    password: ENC[AES256_GCM,data:LV0DPuznIYZqMg==,iv:y+YgvK22pVqWjMUAptVBgLttl1CdnR3JGm1el08oMQ4=,tag:v8g32dJ6YFAcq5BvjvX6Uw==,type:str] #ENC[AES256_GCM,data:pwEmz88MpA==,iv:XYJs8OKwgsOCjS6KBc119cQO9g/pxVj1uDxfo6Nq51I=,tag:bM+uR2RKiHp8ZhMIB8jh1Q==,type:comment]
pin: ENC[AES256_GCM,data:BvHH/cXd,iv:WWDbPjoZXZ0etPo3bl60B2uDS65y2/saPlxZsezmAzY=,tag:wE4wG00B3XWMaRzmSWCNIQ==,type:int]
hosts:
    - ENC[AES256_GCM,data:2i3lvRVYpgPBEQ==,iv:JoEz6Rq12mgcXmnzaKeAQBLtwQhmMvx91I8nGPZic0M=,tag:IOrsjt0LEmTUp6F4ZCxlig==,type:comment]
    - ENC[AES256_GCM,data:WmVu,iv:FTo3U3FKnscyE6F3Kul/scelDmCA2xoPhmST0ZvvElM=,tag:/T3+hBVxHpbKPPTKcITt7g==,type:str]
on_unencrypted: true
ratio_unencrypted: 1.5
sops:
    age:
        - enc: |
            -----BEGIN AGE ENCRYPTED FILE-----
            YWdlLWVuY3J5cHRpb24ub3JnL3YxCi0+IFgyNTUxOSBhRVBVYVhzUUNMaURJdG9x
            a211TGlMcUw3MmZLRFVKS1lGRkNueXByd2lBCkw5Z1RVMWhQWlg2Vm9GeWRiNDRU
            bFFUbXN3bkJjTTAraHZJN2NDbmJYVzAKLS0tIGw0djV5eXB6amFYQ0FNMWJOcmJ4
            c0F6dGtIL1pOenZYUmhmRHRMNWdzeHcKZyyxJxwBrsHua9JhEP1cyHkxadI0g45y
            cDPJB3SGicFuciTrN9EQeHirf6I046MHCucHPM5jlC9rs+02An0H6A==
            -----END AGE ENCRYPTED FILE-----
          recipient: age1tr5vq5etrd23ual9t4fxt4zwnrnesv8k24rd64cjemv76fd7cguq837qt4
        - enc: |
            -----BEGIN AGE ENCRYPTED FILE-----
            YWdlLWVuY3J5cHRpb24ub3JnL3YxCi0+IFgyNTUxOSBQdi81Z3JjV09EM01rVTF1
            QkRYVFllenkzN2I4c2VLRTkxYUY1NXg1dkZNCnJnS2hBRnRHSUtJSHVKWGRsc2lw
            NjZ1d3hnYjRpN0l3TVZranFwQzVKM2sKLS0tIFZXaWV2UnlUTi82ZXpBYmR5ZVlE
            WTB0SmMzeHNkMUlnN2wyUXk5d09NOVUK1c8B9UOgaEUmQq6IM7lOseJQcpJxe36E
            5avdH6/rOLTAuVGNz61QX+9PcN3ADk7pEPklw2wpSPt35i2htBN4WA==
            -----END AGE ENCRYPTED FILE-----
          recipient: age19yptjxzyv75p35yrmth4qu8y0jwhmkw770mwj3htxvqn8c04sens0n8kms
    lastmodified: "2026-12-30T05:29:36Z"
    mac: ENC[AES256_GCM,data:L+/o/w/QruRqLxSva7vPSLAn1gv64VtFyX8GXQEHC+1FtbrIfdASxrDILKVBkUZJAhJpGSSdLllEow8iR90/IsMFcnB03lndE8bG7rSKnRTJTyL+qKV3HatwFDNWpWj5Ffd7OsHr5BgRrqqlpgGFwEiZ6ANUqLyT/6/WxBnZl7c=,iv:7tfl8XJyegI5TW+FN/DDbS73qnSy92wy0uZYqqP8EUI=,tag:a98YleayFlqt3iddY8rm1A==,type:str]
    unencrypted_suffix: _unencrypted
    version: 3.13.1
`;

/** With `encrypted_regex` and `mac_only_encrypted`. */
export const partialJson = `{
	"page": "ENC[AES256_GCM,data:H4nUFVBeM4edkd2G,iv:68kOdLqKKuYZpY8Hb6+lAa45AkLUT+KgmzCXaHFj9U0=,tag:VLbzIMsd2xpQWg6sEexkvA==,type:str]",
	"flag": "ENC[AES256_GCM,data:xbVopw==,iv:zCEaSrMgrVfnEdev3eTOtASqG8dvJZ4yW3OGmQb3RT0=,tag:HiL83NBNKOBsVZh+j2FTMQ==,type:bool]",
	"owner": "team",
	"sops": {
		"age": [
			{
				"enc": "-----BEGIN AGE ENCRYPTED FILE-----\\nYWdlLWVuY3J5cHRpb24ub3JnL3YxCi0+IFgyNTUxOSBjbW9oVURsUVBDV0FlVWJW\\nZ1JnaTEyby9KRitNNFFRcVd3b1pnSFJSQUhVCnFPUUhPQ1dNU1gwT1c3ZFljUGdG\\nckc1Wml1ZnlKb25OTDJXZHdqSGRFd1EKLS0tIEpDS1J4bEVZNjVueWlwQUJ0SUlv\\nb0JuMmkyV2tmek95ajhGV2lPWFphK1kKARtBhAkZCoBOSVM91DKrUoebGXYXAnXL\\nTAXZhdH8jxo3YM0ZiuAuST1jCso4hXZ8pQHtIcWUL0rr7czdAwFTTw==\\n-----END AGE ENCRYPTED FILE-----\\n",
				"recipient": "age19yptjxzyv75p35yrmth4qu8y0jwhmkw770mwj3htxvqn8c04sens0n8kms"
			}
		],
		"encrypted_regex": "^(page|flag)$",
		"lastmodified": "2026-12-30T05:30:43Z",
		"mac": "ENC[AES256_GCM,data:CkyEMUAGxQUySp3YX7h3KXZlMS8F+4CFBWy4p/efUfTLTmDtRQiOxuJVnFfaaSch1k1DG3gXiLhkNABAH2y0FcTXC49KlHl+8Q4+3H7TYqt+0gA0ozYJZuT16n17Z7oOucQKvfyYstBPNIoz9C6ySy9pOsSJaWkHkC4PuhRr3+Y=,iv:xOcHHho3t/+4/2RD+xCYlgOE7Mr00WHelQ+mp4GNKyA=,tag:KY0HgcPEkrh2UJ2ds4hy1Q==,type:str]",
		"mac_only_encrypted": true,
		"version": "3.13.1"
	}
}
`;

/** `page: first value` and `other: other value`. */
export const firstValues = `page: ENC[AES256_GCM,data:VsPtDcmxRMR8dfg=,iv:8Wu7PyyejJg9RVXK3JVQk4Oj/RY3B/mq7C2o4/BVfpE=,tag:p2CnCzIS44nJdG/syL0cyA==,type:str]
other: ENC[AES256_GCM,data:mL0vCOGJDnT5gbE=,iv:iRo3lAz5yVSaiuNCS7BA2lBCuyYU25bCs5GcVAmnwUA=,tag:HUF8OUWFbqcOsTsF9r7OXg==,type:str]
sops:
    age:
        - enc: |
            -----BEGIN AGE ENCRYPTED FILE-----
            YWdlLWVuY3J5cHRpb24ub3JnL3YxCi0+IFgyNTUxOSBBbzJPSlVEQ1lld3BaQmVF
            RUF2eUV2QlppWHhwMDBCVTh5Tk5xQXpDTVYwCjhPSmdsQTdBRzVvM3o5ZWgvektZ
            b2tSdU9EUVZ3UDByd0lsQjhLbEx1L0kKLS0tIFcybzRYS01QNVJCelB0UUl0R3lW
            N1R0ZDhJb0tUcmM2cGR2bEExRUtUUjgK82irLXckrcWd+zfcPdsk9/sp8AQSzLJZ
            BShv79dZ+LSaCse4379zC8xzP18u+0elP83yoFotb3G1xlfqQ/aJlQ==
            -----END AGE ENCRYPTED FILE-----
          recipient: age19yptjxzyv75p35yrmth4qu8y0jwhmkw770mwj3htxvqn8c04sens0n8kms
    lastmodified: "2026-12-30T05:30:43Z"
    mac: ENC[AES256_GCM,data:NnCbhKC/fjdiv4e8PS5dZ3g3s103F2qKu76CtLK7K3ODhhT2zN8lZyWQYsex/xBJX7VKMIzwe3bmrwspYet6EhTUSWX2K7mvj/6YAU2PblTLSlbWyCAtlRKUiJ1Ijzuq6A/GcVhRxH9DSivssVHRyw4SYFBM/34pjpSC3fuFt4A=,iv:M0EJ9zamSPIVVbV1nf9fVYd4yOCvFaK0shSn9noc6EU=,tag:rS9NShDlGdTHLJmZgkUeOQ==,type:str]
    unencrypted_suffix: _unencrypted
    version: 3.13.1
`;

/** `page: second value`. */
export const secondValue = `page: ENC[AES256_GCM,data:5857jrsgFbWz5EfL,iv:hC58+my4r4dX54OMttj5UgcaimbTa2nqOxicYfromRc=,tag:nWgSrk/DP1nK6PGnE8FQaA==,type:str]
sops:
    age:
        - enc: |
            -----BEGIN AGE ENCRYPTED FILE-----
            YWdlLWVuY3J5cHRpb24ub3JnL3YxCi0+IFgyNTUxOSBISUJHNTZsenRlcjYvcVpm
            SGhRTE5WbTVYQk5SS0VDcjM4L3Jud21KQWkwCjliY01MMHpBSXM2aEc5bzRTWGFC
            eGNPWWhMNnRGWnpOeVVQLytUSlMvelkKLS0tIDlreUpwdm5HK1ZRMU5KOXBJbVFu
            Y295KzFFcmlOTXU1U0x0SmRReFJRTDgK8aKraKpyAfJkAj7YM+uctgga556V987z
            n5Fug9N9P5d5d3xrdROntODx6bPzBks/zTPq+OtLm9SyhvaV9hMPEA==
            -----END AGE ENCRYPTED FILE-----
          recipient: age19yptjxzyv75p35yrmth4qu8y0jwhmkw770mwj3htxvqn8c04sens0n8kms
    lastmodified: "2026-12-30T05:30:43Z"
    mac: ENC[AES256_GCM,data:Lwoabuf+10xnQbze13BOTyjeeuZqmXdI/CYfaN/r6RmjBmqWedDdolQd7yt1mh0ZYZklIzKVmFDxYp0FQS2CnhWNowkY4RVfV9JPsE2xqp99iyc1l+Mk0skbBqFX5s3ctG9/+88Oyq372vQsH9W73HvEaYX6rkNPHWth/1HQIHY=,iv:fOb20GnwTZ5/HxqYl8W3AphnD6VZbq8A6biRFcVbtqY=,tag:NzbSpnk8CqvW3G6XPUVTsw==,type:str]
    unencrypted_suffix: _unencrypted
    version: 3.13.1
`;

/** `page: second value`, `other: changed too` and `shoal_allow: token:ci, wim`. */
export const allowedValues = `page: ENC[AES256_GCM,data:oRsnaggeWHNbpi0s,iv:7HOzcixPTgduW8wjNgluHCQfajBaKMU2DYnEe9EKFec=,tag:3cxBTqhe74TyankpeSk5VA==,type:str]
other: ENC[AES256_GCM,data:nN3HdQ5MEk5Phig=,iv:pgHBD32DDNUNPVH6MHrVme6a5USoWfm2QVOmkA51wUY=,tag:ahrLtzrhvW47fnChGt3bmA==,type:str]
shoal_allow: ENC[AES256_GCM,data:ATkFv3+fz4TZpxijQw==,iv:S4e/9ECeFA/X2bpEUeEgHzOImnHb37Yvz4fD6DjFLbA=,tag:yuhQkEbLrEa53KI+ggnT1A==,type:str]
sops:
    age:
        - enc: |
            -----BEGIN AGE ENCRYPTED FILE-----
            YWdlLWVuY3J5cHRpb24ub3JnL3YxCi0+IFgyNTUxOSBKZm5IZXZ1RmlMalluK1lv
            ZGVBc1kyQVRHYmt2SnJqN0FjbXpYMzNET1FVCnFHTjE4bnduMjU5YnEwTTNIQTE1
            TmZGYmt3c3Mxb3ZqdEJaZDZnNmtReVUKLS0tIDRKZ1NDamU5MEZxemhBd09oaEVK
            MGFKSkEwaUYzazlQUmsrYUVpSm91Q0UKTY810oa84kiGs+fFW+pM7HisAIaJMoC0
            WEtBHdU5A8pT5oqhaOsLbZs7g+FoAtqoFMxIG8mEYfjmcrprcXNNeQ==
            -----END AGE ENCRYPTED FILE-----
          recipient: age19yptjxzyv75p35yrmth4qu8y0jwhmkw770mwj3htxvqn8c04sens0n8kms
    lastmodified: "2026-12-30T05:30:43Z"
    mac: ENC[AES256_GCM,data:lFld52oRuHwIpSBuBndO2JNCDaknLd8wTjJ0t64WoHewtio+Is9tuSxiGaBx32o9Nx1SONM4SP8qOi89a67ltNB50x4e7J5xMRIBzHY0B21Vqt7gHpw4WcJ/T7M68XBHZpzQAiUyY3l8o46hfg0RBkQqJe20c4u1+fbnJWcgd08=,iv:WO4kIRy3vcwEKg3NfRJEGxglRkQu0cPhB88GqAyP/xE=,tag:18zHGsehbmofTWCJV9wCtQ==,type:str]
    unencrypted_suffix: _unencrypted
    version: 3.13.1
`;
