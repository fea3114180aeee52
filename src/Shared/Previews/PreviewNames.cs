using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Shared.Previews;

/// <summary>The names that belong to a preview. They follow from the stack's name alone, so production need not run to be safe.</summary>
public sealed class PreviewNames(string stack)
{
    public string Stack => stack;

    /// <summary>Begins the names of its services, networks, volumes, secrets, configs and built images.</summary>
    public string Prefix { get; } = $"{stack}_";

    /// <summary>Begins the names of its routers, services and middlewares in Traefik's labels.</summary>
    public string TraefikPrefix { get; } = $"{stack}-";

    /// <summary>The reason why the stack's name cannot begin host names; null if it can.</summary>
    public string? FindMistake() => !stack.AsSpan().ContainsAny('.', '_') && HostNames.IsValid($"{stack}.test") && stack != HostNames.Any
        ? null
        : $"'{stack}' cannot name a preview, because the name begins its host names: use up to 63 lower-case letters, digits and inner '-'";

    public bool Owns(string name) => name.StartsWith(Prefix, StringComparison.Ordinal);

    /// <summary>
    /// Whether the host name begins with the stack's name as a word, or lies below such a name. The labels of the domain itself do not
    /// count: <c>shop.example</c> is not a name of the preview <c>shop</c>.
    /// </summary>
    public bool OwnsHost(string host)
    {
        var labels = host.Split('.');
        var subdomains = labels.SkipLast(HostNames.IsPrivate(host) ? 1 : 2).ToList();
        if (subdomains is not [var first, ..] || !HostNames.AllowsTls(host))
            return false;
        return subdomains.Contains(stack) || first.StartsWith($"{stack}-", StringComparison.Ordinal);
    }

    /// <summary>The preview's host name in place of production's; null for an address, <c>*</c>, or a name without a domain.</summary>
    public string? RenameHost(string host)
    {
        if (OwnsHost(host))
            return host;
        var renamed = HostNames.IsWildcard(host) ? $"*.{stack}{host[1..]}" : $"{stack}.{host}";
        return HostNames.IsValid(renamed) && OwnsHost(renamed) ? renamed : null;
    }
}
