using System.CommandLine;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Cli.Commands.Networks;

/// <summary>
/// The addresses of a new network. Each <c>--gateway</c>, <c>--ip-range</c> and <c>--aux-address</c> belongs to the <c>--subnet</c> that
/// contains it.
/// </summary>
internal sealed class SubnetFlags
{
    private readonly Option<string[]> subnet = Flags.List(
        "--subnet", "Subnet in CIDR format that represents a network segment; repeat it for several", "strings");
    private readonly Option<string[]> gateway = Flags.List("--gateway", "IPv4 or IPv6 Gateway for the master subnet", "strings");
    private readonly Option<string[]> range = Flags.List("--ip-range", "Allocate container ip from a sub-range", "strings");
    private readonly Option<string[]> auxiliary = Flags.List(
        "--aux-address", "Auxiliary IPv4 or IPv6 addresses used by Network driver, never assigned to containers", "NAME=IP");
    private readonly Option<string?> driver = Flags.Text("--ipam-driver", "IP Address Management Driver: default, or the name of a plugin");
    private readonly Option<string[]> options = Flags.List(
        "--ipam-opt", "Set IPAM driver specific options (the default driver displays them, but ignores them)", "map");

    internal IEnumerable<Option> All => [auxiliary, gateway, range, driver, options, subnet];

    /// <summary>Null if no flag was given.</summary>
    internal Ipam? Read(Invocation call)
    {
        var config = Join(call.Get(subnet) ?? [], call.Get(gateway) ?? [], call.Get(range) ?? [],
            FlagValues.Pairs(new Dictionary<string, string>(), call.Get(auxiliary)));
        return config.Count == 0 && !call.Has(driver) && !call.Has(options) ? null : new Ipam
        {
            Driver = call.Get(driver) ?? "default",
            Options = call.Has(options) ? FlagValues.Pairs(new Dictionary<string, string>(), call.Get(options)) : null,
            Config = config,
        };
    }

    internal static IReadOnlyList<IpamConfig> Join(
        IReadOnlyList<string> subnets, IReadOnlyList<string> gateways, IReadOnlyList<string> ranges,
        IReadOnlyDictionary<string, string> auxiliary)
    {
        if (subnets.Count == 0 && gateways.Count + ranges.Count + auxiliary.Count > 0)
            throw new CommandException("every ip-range, gateway and aux-address must have a corresponding subnet");
        var parsed = subnets.Select(text => AddressText.TryReadNetwork(text, out var prefix) ? prefix
            : throw new CommandException(
                $"invalid subnet {text}: it must be the first address and the length of a prefix, as in 10.1.2.0/24"))
            .ToList();
        var configs = subnets.Select(text => new IpamConfig { Subnet = text }).ToArray();
        foreach (var text in ranges)
        {
            var at = At(text.Split('/')[0], "range", text);
            configs[at] = configs[at].IpRange is null ? configs[at] with { IpRange = text }
                : throw new CommandException(
                    $"cannot configure multiple ranges ({text}, {configs[at].IpRange}) on the same subnet ({subnets[at]})");
        }

        foreach (var text in gateways)
        {
            var at = At(text, "gateway", text);
            configs[at] = configs[at].Gateway is null ? configs[at] with { Gateway = text }
                : throw new CommandException(
                    $"cannot configure multiple gateways ({text}, {configs[at].Gateway}) for the same subnet ({subnets[at]})");
        }

        foreach (var (name, text) in auxiliary)
        {
            var at = At(text, "aux-address", text);
            configs[at] = configs[at] with
            {
                AuxiliaryAddresses = new Dictionary<string, string>(configs[at].AuxiliaryAddresses
                    ?? new Dictionary<string, string>(), StringComparer.Ordinal) { [name] = text },
            };
        }

        return configs;

        int At(string address, string what, string text)
        {
            var at = AddressText.TryRead(address, out var parsedAddress)
                ? parsed.FindIndex(p => p.Contains(parsedAddress))
                : throw new CommandException($"invalid {what} {text}: it is not an IP address");
            return at >= 0 ? at : throw new CommandException($"no matching subnet for {what} {text}");
        }
    }
}
