namespace Orchestrator.Shared.Routes.Traefik;

/// <summary>The labels that all nodes understand. Apply compares the routes' claims, so all managers have to read them alike.</summary>
public enum TraefikSupport
{
    /// <summary>A manager runs release 0.11.0.</summary>
    Basic,

    /// <summary>Also forward authentication, rewrites, conditions and CORS. A node runs release 0.12.0.</summary>
    Extended,

    /// <summary>Also error pages, and several routers for one path by the client's address. A node runs 0.15.0 or older.</summary>
    Pages,

    /// <summary>Also TCP routers.</summary>
    Full,
}
