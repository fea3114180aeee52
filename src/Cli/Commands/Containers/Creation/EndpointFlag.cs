using System.Globalization;
using Orchestrator.Cli.Compose.Values;
using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Cli.Commands.Containers.Creation;

/// <summary><c>--network</c>: a name, or <c>name=N,alias=A,ip=I,mac-address=M</c> and so on.</summary>
internal static class EndpointFlag
{
    internal static (string Name, EndpointSettings? Settings) Parse(string text)
    {
        if (!text.Contains('='))
            return (text, null);
        var fields = new FlagFields("--network", text);
        var name = fields.Required("name");
        var (ip, ip6, linkLocal) = (fields.Get("ip"), fields.Get("ip6"), fields.All("link-local-ip"));
        var settings = new EndpointSettings
        {
            Aliases = fields.All("alias"),
            IpamConfig = (ip ?? ip6 ?? linkLocal.FirstOrDefault()) is null
                ? null
                : new() { Ipv4Address = ip, Ipv6Address = ip6, LinkLocalIps = linkLocal },
            DriverOpts = fields.Pairs("driver-opt"),
            MacAddress = fields.Get("mac-address") ?? "",
            GwPriority = fields.Parse("gw-priority", Priority),
        };
        fields.Check();
        return (name, settings);
    }

    private static Parsed<int> Priority(string text) =>
        int.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var priority)
        ? priority
        : Parsed<int>.Not($"'{text}' is not a whole number");
}
