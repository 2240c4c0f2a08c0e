import t from 'tap';
import { procedure } from '../../cluster/procedure.js';
import { ensureDependencies } from './frameworks.js';
import { GuideScene } from './guide-scene.js';

// A Spring Boot jar that has its hashed files inside, behind HAProxy.

const page = 'guides/spring-boot.md';
const mvn = `mvn --offline -Dmaven.repo.local='${await ensureDependencies('spring')}'`;
const build = `export MAVEN_OPTS=-XX:TieredStopAtLevel=1; ${procedure('Deploy it', { mvn }, page)('mvn')}`;

await GuideScene.follow(t, { framework: 'spring', page, build }, [
  'one instance with surgePort',
  'one instance',
  'three instances',
]);
