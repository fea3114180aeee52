using System.Globalization;
using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Cli.Commands.Containers.Creation;

/// <summary><c>--network</c>: a name, or <c>name=N,alias=A,ip=I,mac-address=M</c> and so on.</summary>
internal static class EndpointFlag
{
    internal static (string Name, EndpointSettings? Settings) Parse(string text)
    {
        if (!text.Contains('='))
            return (text, null);
        string? name = null;
        var settings = new EndpointSettings();
        foreach (var field in FlagValues.Fields(text))
        {
            var equals = field.IndexOf('=');
            var value = equals < 0 ? "" : field[(equals + 1)..];
            switch (equals < 0 ? field : field[..equals].ToLowerInvariant())
            {
                case "name":
                    name = value;
                    break;
                case "alias":
                    settings = settings with { Aliases = [.. settings.Aliases, value] };
                    break;
                case "ip":
                    settings = settings with
                    {
                        IpamConfig = (settings.IpamConfig ?? new EndpointIpamConfig()) with { Ipv4Address = value },
                    };
                    break;
                case "ip6":
                    settings = settings with
                    {
                        IpamConfig = (settings.IpamConfig ?? new EndpointIpamConfig()) with { Ipv6Address = value },
                    };
                    break;
                case "link-local-ip":
                    var address = settings.IpamConfig ?? new EndpointIpamConfig();
                    settings = settings with { IpamConfig = address with { LinkLocalIps = [.. address.LinkLocalIps, value] } };
                    break;
                case "driver-opt":
                    settings = settings with { DriverOpts = FlagValues.Pairs(settings.DriverOpts, [value]) };
                    break;
                case "mac-address":
                    settings = settings with { MacAddress = value };
                    break;
                case "gw-priority":
                    settings = settings with { GwPriority = Priority(value) };
                    break;
                default:
                    throw new CommandException($"invalid field '{field}' in --network '{text}': use name, alias, ip, ip6, link-local-ip, driver-opt, mac-address and gw-priority");
            }
        }

        return name is { Length: > 0 } ? (name, settings) : throw new CommandException($"--network '{text}' needs a name");
    }

    private static int Priority(string text) =>
        int.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var priority)
        ? priority
        : throw new CommandException($"invalid gw-priority '{text}': it must be a whole number");
}
