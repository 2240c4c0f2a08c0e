# Previews merge requests, and applies the branch staging to staging, and main to production. See README.md.
default:
  tags: [shoal]

plan:
  rules:
    - if: $CI_MERGE_REQUEST_TARGET_BRANCH_NAME == "staging"
      variables: { TARGET: staging }
    - if: $CI_MERGE_REQUEST_TARGET_BRANCH_NAME == "main"
      variables: { TARGET: production }
  environment: { name: $TARGET-preview, action: verify }
  script:
    - shoal plan . --env "$TARGET" --preview --markdown > plan.md
    - cat plan.md
  artifacts:
    expose_as: Shoal plan
    paths: [plan.md]

apply:
  rules:
    - if: $CI_COMMIT_BRANCH == "staging"
      variables: { TARGET: staging }
    - if: $CI_COMMIT_BRANCH == "main"
      variables: { TARGET: production }
  environment: { name: $TARGET }
  resource_group: shoal-$CI_COMMIT_BRANCH
  script:
    - shoal apply . --env "$TARGET" --allow-reverts --reason "Commit $CI_COMMIT_SHA"
