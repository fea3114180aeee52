using System.Net;
using System.Net.Sockets;
using Orchestrator.Cli.Commands;
using Orchestrator.Lab;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Server.Lab;

/// <summary>Checks new addresses for a lab's hosts. All change at once, so hosts can swap theirs.</summary>
internal static class LabAddressPlan
{
    /// <param name="changes">Each is <c>HOST=ADDRESS</c>.</param>
    /// <exception cref="CommandException">Every problem of the changes.</exception>
    internal static LabState Make(LabState state, IEnumerable<string> changes)
    {
        var (ports, problems) = (LabTopologyPlan.Ports(state), new List<string>());
        foreach (var change in changes)
        {
            if (change.Split('=') is not [var name, var text] || !AddressText.TryRead(text, out var address))
                problems.Add($"'{change}' must be HOST=ADDRESS, such as host1={state.Hosts[0].Address}");
            else if (ports.Find(port => port.Host == name) is not { } port)
                problems.Add($"'{change}': '{name}' is not one of host1 to host{ports.Count}");
            else if (port.PublicAddress is not null)
                problems.Add($"'{change}': {name} is behind NAT, and keeps its address");
            else if (!IsUsable(address, port.Addresses[0]))
                problems.Add($"'{change}': {name} needs a host address in {port.Addresses[0].Network} other than the switch's");
            else
                state = state.With(state.Host(name) with { Address = address.ToString() });
        }

        problems.AddRange(state.Hosts.GroupBy(host => host.Address, StringComparer.Ordinal).Where(same => same.Count() > 1)
            .Select(same => $"{string.Join(" and ", same.Select(host => host.Name))} cannot both have {same.Key}"));
        return problems.Count == 0 ? state : throw new CommandException(string.Join('\n', problems));
    }

    private static bool IsUsable(IPAddress address, LabAddress present) =>
        present.Network.Contains(address) && !address.Equals(present.Network.BaseAddress) && !address.Equals(present.Gateway)
        && (address.AddressFamily != AddressFamily.InterNetwork
            || !address.Equals(LabUpPlan.Address(present.Network, (1 << (32 - present.Network.PrefixLength)) - 1)));
}
