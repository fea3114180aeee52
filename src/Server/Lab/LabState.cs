using System.Collections.Immutable;
using System.Net;
using System.Text.Json.Serialization;
using Orchestrator.Cli.Commands;
using Orchestrator.Lab;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Server.Lab;

/// <summary>A lab's settings, hosts and processes, as saved in <c>lab.json</c>.</summary>
internal sealed record LabState
{
    public required string Name { get; init; }

    /// <summary>The id of this machine's boot in which the processes below were started. After a reboot none of them exists.</summary>
    public required string Boot { get; init; }

    /// <summary>The network of the first provider's hosts, such as 192.168.200.0/24.</summary>
    public required string Subnet { get; init; }

    /// <summary>Additional arguments for every daemon.</summary>
    public ImmutableArray<string> DaemonArguments { get; init => field = value.IsDefault ? [] : value; } = [];

    /// <summary>The value of <c>--ipv6</c>; null: the hosts have only IPv4.</summary>
    public string? Ipv6 { get; init; }

    /// <summary>The value of <c>--speed</c>; null: the hosts wait as long as servers do.</summary>
    public int? Speed { get; init; }

    /// <summary>The home and the project of the lab's user, which the hosts share even inside a system directory.</summary>
    public ImmutableArray<string> UserFolders { get; init => field = value.IsDefault ? [] : value; } = [];

    /// <summary>Whether each host has a firewall.</summary>
    public bool Firewall { get; init; }

    /// <summary>Whether all hosts have started and joined. If not, <c>lab up</c> was interrupted.</summary>
    public bool Complete { get; init; }

    public LabHolder? Switch { get; init; }
    public ImmutableArray<LabHostState> Hosts { get; init => field = value.IsDefault ? [] : value; } = [];
    public ImmutableArray<LabCut> Cuts { get; init => field = value.IsDefault ? [] : value; } = [];

    [JsonIgnore]
    internal IPNetwork Network => IPNetwork.Parse(Subnet);

    /// <summary>The switch's address on the first host's segment.</summary>
    [JsonIgnore]
    internal IPAddress Gateway => Hosts.IsEmpty ? LabUpPlan.Address(Network, 1) : LabTopologyPlan.Ports(this)[0].Addresses[0].Gateway;

    /// <exception cref="CommandException">There is no host of that name.</exception>
    internal LabHostState Host(string name) => Hosts.FirstOrDefault(h => h.Name == name)
        ?? throw new CommandException($"there is no host '{name}' in lab '{Name}': it has {string.Join(", ", Hosts.Select(h => h.Name))}");

    internal LabState With(LabHostState host) => this with { Hosts = [.. Hosts.Select(h => h.Name == host.Name ? host : h)] };

    /// <summary>The state as of the given boot, without processes of an earlier one.</summary>
    internal LabState In(string boot) => Boot == boot ? this : this with
    {
        Boot = boot,
        Switch = null,
        Hosts = [.. Hosts.Select(h => h with { Holder = null, Daemon = null })],
    };
}

/// <summary>The saved state of one lab host: its address, the role in which it joined and its processes.</summary>
internal sealed record LabHostState
{
    public required string Name { get; init; }

    /// <summary>The address that the host advertises.</summary>
    public required string Address { get; init; }

    /// <summary>The index of its provider, from 0.</summary>
    public int Provider { get; init; }

    public LabNat Nat { get; init; }

    /// <summary>Null: <see cref="LabPort.DefaultMtu"/>.</summary>
    public int? Mtu { get; init; }

    /// <summary>See <see cref="LabPort.PathMtu"/>.</summary>
    public int? PathMtu { get; init; }

    /// <summary>The limit of its memory in bytes; null: it shares the machine's.</summary>
    public long? Memory { get; init; }

    /// <summary>The size of its <see cref="LabDisk"/> in bytes; null: its data root is a folder on the machine's disk.</summary>
    public long? Disk { get; init; }

    /// <summary>Whether it joined as a manager. Only the cluster knows its present role.</summary>
    public bool Manager { get; init; }

    /// <summary>Null if the host is powered off.</summary>
    public LabHolder? Holder { get; init; }

    public ProcessIdentity? Daemon { get; init; }
}

/// <summary>The translation of a host's address.</summary>
internal enum LabNat
{
    None,

    /// <summary>The host can call out, and nothing can call it.</summary>
    OutboundOnly,

    /// <summary>The host has a public address of its own, which is on none of its links.</summary>
    OneToOne,
}

/// <summary>A process that holds a host's namespaces.</summary>
/// <param name="Namespaces">As <c>/proc/PID/ns</c> names them, such as <c>net:[4026532008]</c>. They identify processes that stay in the
/// namespaces after the holder has ended.</param>
internal sealed record LabHolder(ProcessIdentity Process, ImmutableArray<string> Namespaces);

[JsonTypes(typeof(LabState), Options = JsonOptions.Indent)]
internal static partial class LabJson;
