namespace Orchestrator.Shared.Routes.Traefik;

/// <summary>The name of a router, a service or a middleware that a label defines. Traefik has one set of them for all stacks.</summary>
/// <param name="Kind"><c>routers</c>, <c>services</c> or <c>middlewares</c>.</param>
/// <param name="Name">In lower case.</param>
public sealed record TraefikName(string Kind, string Name)
{
    /// <summary>Null for any other label.</summary>
    public static TraefikName? FromLabel(string key) => key.ToLowerInvariant().Split('.', 5)
        is ["traefik", "http" or "tcp" or "udp", ("routers" or "services" or "middlewares") and var kind, { Length: > 0 } name, _]
            ? new(kind, name)
            : null;

    /// <summary>The name that an item of an option such as <c>middlewares</c> refers to.</summary>
    public static TraefikName FromReference(string kind, string reference) => new(kind, TraefikMiddlewares.LocalName(reference));
}
