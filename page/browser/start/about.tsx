/** What the start page says about Troupe itself: its name, how to install it, and where its docs are. */

/** The address of the manual, from `troupe generate site --docs`. */
const docsUrl = document.documentElement.dataset.docs;

/** Draws the name, with links to the sections below the cluster. */
export function SiteName() {
  return (
    <nav class="start-name" aria-label="Troupe">
      <b>Troupe</b>
      <SectionLink id="install">Install</SectionLink>
      {docsUrl ? <a href={docsUrl}>Docs</a> : <SectionLink id="docs">Docs</SectionLink>}
    </nav>
  );
}

/** The address names the run, so the link leaves it as it is. */
function SectionLink({ id, children }: { readonly id: string; readonly children: string }) {
  const show = (event: Event) => {
    event.preventDefault();
    const section = document.getElementById(id);
    section?.focus({ preventScroll: true });
    section?.scrollIntoView({ block: 'center' });
  };
  return (
    <a href={`#${id}`} onClick={show}>
      {children}
    </a>
  );
}

/** Draws the sections on the installation and the docs. */
export function About() {
  return (
    <div class="start-about">
      <section id="install" tabIndex={-1}>
        <h2>Install Troupe</h2>
        <p>The command runs the same cluster on your machine. In a checkout, with Node 26 or newer:</p>
        <pre>
          <code>{'npm ci\nnpm install -g .\ntroupe run guestbook'}</code>
        </pre>
      </section>
      <section id="docs" tabIndex={-1}>
        <h2>Docs</h2>
        {docsUrl ? (
          <p>
            <a href={docsUrl}>The manual</a> has first steps, guides and the reference.
          </p>
        ) : (
          <p>
            The manual comes with Troupe, and starts at <code>docs/README.md</code>. In a checkout,{' '}
            <code>npm run docs</code> builds it as a site with search.
          </p>
        )}
      </section>
    </div>
  );
}
