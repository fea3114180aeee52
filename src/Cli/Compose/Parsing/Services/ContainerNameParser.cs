using Orchestrator.Shared.Compose;

namespace Orchestrator.Cli.Compose.Parsing.Services;

/// <summary>Parses the keys that give a container names: <c>container_name</c>, <c>domainname</c>, and the two kinds of links.</summary>
/// <param name="services">The keys of the file's services.</param>
internal sealed class ContainerNameParser(MapReader body, string stack, IReadOnlySet<string> services)
{
    internal static readonly string[] Keys = ["container_name", "domainname", "external_links", "links"];

    internal ComposeService Read(ComposeService service)
    {
        var labels = new Dictionary<string, string>(service.Labels, StringComparer.Ordinal);
        if (service.Container.Orch?.UtsMode == "host")
            body.WarnOfIgnored("domainname", "with uts: host, the container has the node's names");
        else if (body.Take("domainname") is ScalarNode { Text.Length: > 0 } domain)
            labels[ComposeRules.DomainLabel] = domain.Text;
        string[] links = [.. Links("links"), .. Links("external_links")];
        if (links.Length > 0)
            labels[ComposeRules.LinksLabel] = string.Join(',', links);
        return service with { Labels = labels, Networks = WithContainerName(service) };
    }

    /// <summary>Records the name for the Engine API, which cannot distinguish it from the service's other aliases.</summary>
    /// <param name="service">It has the labels of its rules.</param>
    internal ComposeService WithNameLabel(ComposeService service)
    {
        var isNamed = !service.Mode.IsJob && service.Dialect.HasComposeNames;
        if (!isNamed || body.Take("container_name") is not ScalarNode { Text: { Length: > 0 } name })
            return service;
        var labels = new Dictionary<string, string>(service.ServiceLabels, StringComparer.Ordinal)
        {
            [ComposeRules.ContainerNameLabel] = name,
        };
        return service with { ServiceLabels = labels };
    }

    private IReadOnlyList<ComposeAttachment> WithContainerName(ComposeService service)
    {
        if (body.Take("container_name") is not ScalarNode { Text: { Length: > 0 } name } || name == service.Name
            || body.Take("network_mode") is ScalarNode { Text: not ("bridge" or "default") })
            return service.Networks;
        var attached = service.Networks.Count > 0 ? service.Networks : [AttachmentParser.Plain("default", service.At)];
        if (attached.All(network => Has(network.Aliases)))
            return service.Networks;

        return [.. attached.Select(network => Has(network.Aliases) ? network : network with { Aliases = [.. network.Aliases, name] })];

        bool Has(IReadOnlyList<string> aliases) => aliases.Contains(name, StringComparer.Ordinal);
    }

    /// <summary>A link without an alias needs nothing: its name resolves on every shared network.</summary>
    private IEnumerable<string> Links(string key)
    {
        var items = (body.Take(key) as SequenceNode)?.Items.OfType<ScalarNode>() ?? [];
        foreach (var item in items.Where(item => item.Text.Split(':').Distinct(StringComparer.Ordinal).Count() > 1))
        {
            if (item.Text.Split(':') is not [var name, var alias] || !ComposeNames.IsValid(name) || !ComposeNames.IsValid(alias))
                Ignore(item, "it is neither NAME nor NAME:ALIAS");
            else if (key == "external_links")
                yield return item.Text;
            else if (services.Contains(name))
                yield return $"{stack}_{name}:{alias}"; // on a shared network, the short name may be another stack's too
            else
                Ignore(item, $"the file has no service '{name}'{body.Problems.Suggest(name, services)}");
        }

        void Ignore(ScalarNode link, string reason) => body.Problems.WarnOfIgnored(link.At, $"{body.Subject}.{key}: '{link.Text}'", reason);
    }
}
