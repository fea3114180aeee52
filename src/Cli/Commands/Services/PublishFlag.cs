using Orchestrator.Cli.Compose.Values;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Networking;

namespace Orchestrator.Cli.Commands.Services;

/// <summary>
/// <c>--publish</c>: <c>[127.0.0.1:]8080:80/tcp</c>, or <c>published=8080,target=80,protocol=tcp,mode=ingress,host_ip=127.0.0.1</c>.
/// The long form may have <c>allow=ADDRESS</c> several times.
/// </summary>
internal static class PublishFlag
{
    internal static IReadOnlyList<PortConfig> Parse(string text)
    {
        if (!text.Contains('='))
        {
            var ports = PortSpecs.Parse(text);
            return ports.Error is null ? ports.Value : throw new CommandException(ports.Error);
        }
        var fields = new FlagFields("--publish", text);
        var (target, published) = (fields.Required("target"), fields.Get("published"));
        var protocol = fields.OneOf("protocol", "tcp", "udp", "sctp") ?? "tcp";
        var mode = fields.OneOf("mode", "ingress", "host") ?? "ingress";
        var address = fields.Parse("host_ip", PortSpecs.HostAddress);
        var allow = fields.All("allow") is [_, ..] clients ? clients : null;
        fields.Check();
        var parsed = PortSpecs.Parse($"{published}:{target}", published ?? "", target, protocol);
        return parsed.Error is null
            ? [.. parsed.Value.Select(p => PortSpecs.WithClients(p with { PublishMode = mode }, address, allow))]
            : throw new CommandException(parsed.Error);
    }

    /// <summary><c>0.0.0.0:80:80</c> beside <c>[::]:80:80</c> is one port.</summary>
    internal static IEnumerable<PortConfig> JoinFamilies(IEnumerable<PortConfig> ports) =>
        from same in ports.GroupBy(port => port with { Allow = [] })
        let isPair = same.Count() > 1 && same.Any(AllowedClients.HasOneFamily) && !same.Any(AllowedClients.IsStated)
        from port in isPair ? [same.Key with { Allow = PortSpecs.JoinClients([.. same]) }] : same.ToList()
        select port;
}

/// <summary><c>--network</c>: a name, or <c>name=N,alias=A,driver-opt=K=V</c>.</summary>
internal static class NetworkFlag
{
    internal static NetworkAttachmentConfig Parse(string text)
    {
        if (!text.Contains('='))
            return new NetworkAttachmentConfig { Target = text };
        var fields = new FlagFields("--network", text);
        var (name, aliases, options) = (fields.Required("name"), fields.All("alias"), fields.Pairs("driver-opt"));
        if (fields.Get("ip") is { } ip)
            options[KeptAddresses.FixedOption] = ip;
        if (fields.Get("ip6") is { } ip6)
            options[KeptAddresses.FixedOption6] = ip6;
        fields.Check();
        return new NetworkAttachmentConfig { Target = name, Aliases = aliases, DriverOpts = options };
    }
}
