using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;
using Orchestrator.Cli.Commands;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Settings;

namespace Orchestrator.Server.Lab;

/// <summary>The lab that the user requests from <c>lab up</c>.</summary>
internal sealed record LabRequest(int Hosts)
{
    public int? Managers { get; init; }
    public string? Subnet { get; init; }
    public IReadOnlyList<string> DaemonArguments { get; init; } = [];
    public bool Firewall { get; init; } = true;
    public int? Speed { get; init; }
    public IReadOnlyList<string> Memory { get; init; } = [];
    public IReadOnlyList<string> Disk { get; init; } = [];
    public LabTopologyRequest Topology { get; init; } = new();
}

/// <summary>Plans the lab that <c>lab up</c> creates.</summary>
internal static class LabUpPlan
{
    internal const string DefaultSubnet = "192.168.200.0/24";
    internal const int MaxHosts = 50;
    private const int FirstHost = 11;

    /// <summary>The address of a host by its number: host1 has .11, host2 has .12, and so on.</summary>
    internal static IPAddress AddressOf(IPNetwork network, int host) => Address(network, FirstHost - 1 + host);

    internal static IPAddress Address(IPNetwork network, int offset)
    {
        var bytes = network.BaseAddress.GetAddressBytes();
        BinaryPrimitives.WriteUInt32BigEndian(bytes, BinaryPrimitives.ReadUInt32BigEndian(bytes) + (uint)offset);
        return new IPAddress(bytes);
    }

    internal static int DefaultManagers(int hosts) => hosts < 3 ? 1 : 3;

    /// <exception cref="CommandException">The request has problems. The message lists them all, one per line.</exception>
    internal static LabState Make(LabPaths paths, LabRequest request, string boot)
    {
        var hosts = request.Hosts;
        var problems = paths.Check(hosts).ToList();
        if (hosts is < 1 or > MaxHosts)
            problems.Add($"a lab can have 1 to {MaxHosts} hosts, not {hosts}");
        if (request.Managers < 1 || (hosts >= 1 && request.Managers > hosts))
            problems.Add($"--managers {request.Managers} must be from 1 to the number of hosts");
        if (request.Speed is < 1 or > LongWaits.MaxSpeed)
            problems.Add($"--speed {request.Speed} must be from 1 to {LongWaits.MaxSpeed}");
        var isUsable = false;
        var subnet = request.Subnet ?? DefaultSubnet;
        if (!AddressText.TryReadNetwork(subnet, out var network) || network.BaseAddress.AddressFamily != AddressFamily.InterNetwork)
            problems.Add($"--subnet '{subnet}' is not an IPv4 network such as {DefaultSubnet}");
        else if (network.PrefixLength < 8 || FirstHost + hosts > (1L << (32 - network.PrefixLength)) - 1)
            problems.Add($"--subnet {subnet} is too small for {hosts} hosts: the first host has its {FirstHost}th address");
        else
            isUsable = true;
        var planned = LabTopologyPlan.Hosts(
            Math.Clamp(hosts, 1, MaxHosts), isUsable ? network : IPNetwork.Parse(DefaultSubnet), request.Topology, problems);
        var reachable = planned.FindAll(host => host.Nat != LabNat.OutboundOnly);
        if (request.Managers > reachable.Count && reachable.Count < planned.Count)
            problems.Add($"--managers {request.Managers} is more than the hosts without --nat: all hosts have to reach the managers");
        var managers = reachable.Take(request.Managers ?? DefaultManagers(reachable.Count)).ToList();
        var memory = LabSizePlan.Read("--memory", request.Memory, LabSizePlan.MinMemory, planned.Count, problems);
        var disks = LabSizePlan.Read("--disk", request.Disk, LabSizePlan.MinDisk, planned.Count, problems);
        if (problems.Count > 0)
            throw new CommandException(string.Join('\n', problems));
        return new LabState
        {
            Name = paths.Name,
            Boot = boot,
            Subnet = network.ToString(),
            DaemonArguments = [.. request.DaemonArguments],
            Firewall = request.Firewall,
            Speed = request.Speed,
            Ipv6 = request.Topology.Ipv6,
            Hosts =
            [
                .. planned.Select((host, at) => host with { Manager = managers.Contains(host), Memory = memory[at], Disk = disks[at] }),
            ],
        };
    }
}
