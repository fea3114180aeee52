using System.Text.Json.Serialization;

namespace Orchestrator.Shared.Model;

/// <summary>
/// A network as a task shows it. The Engine API has another shape for it there than for <c>/networks</c> (moby,
/// <c>api/types/swarm/network.go</c>).
/// </summary>
public sealed record TaskNetwork
{
    [JsonPropertyName("ID")] public required NetworkId Id { get; init; }

    /// <summary>The same as in <see cref="Spec"/>. Not in Docker's API: nodes read the names of predefined networks here.</summary>
    public required string Name { get; init; }
    public ObjectVersion? Version { get; init; }
    public DateTimeOffset? CreatedAt { get; init; }
    public DateTimeOffset? UpdatedAt { get; init; }

    /// <summary>This and what follows is filled in by the API only.</summary>
    public TaskNetworkSpec? Spec { get; init; }
    public NetworkDriver? DriverState { get; init; }
    [JsonPropertyName("IPAMOptions")] public TaskIpam? IpamOptions { get; init; }

    public static TaskNetwork From(Network network)
    {
        var ipam = new TaskIpam
        {
            Driver = new() { Name = network.Ipam.Driver, Options = network.Ipam.Options ?? Empty.Map },
            Configs = [.. network.Ipam.Config.Select(
                c => new TaskIpamConfig { Subnet = c.Subnet, Range = c.IpRange, Gateway = c.Gateway })],
        };
        var driver = new NetworkDriver { Name = network.Driver, Options = network.Options };
        return new()
        {
            Id = network.Id,
            Name = network.Name,
            Version = network.Version,
            CreatedAt = network.Created,
            UpdatedAt = network.Created,
            Spec = new()
            {
                Name = network.Name,
                Labels = network.Labels,
                DriverConfiguration = driver,
                Ipv6Enabled = network.EnableIpv6,
                Internal = network.Internal,
                Attachable = network.Attachable,
                Ingress = network.Ingress,
                IpamOptions = ipam,
                Scope = network.Scope,
            },
            DriverState = driver,
            IpamOptions = ipam,
        };
    }
}

/// <summary>The spec of a network, in the form in which the Engine API embeds it in a task's network attachment.</summary>
public sealed record TaskNetworkSpec
{
    public string Name { get => field ?? ""; init; } = "";
    public IReadOnlyDictionary<string, string> Labels { get; init => field = value ?? Empty.Map; } = Empty.Map;
    public NetworkDriver? DriverConfiguration { get; init; }
    [JsonPropertyName("IPv6Enabled"), JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] public bool Ipv6Enabled { get; init; }
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] public bool Internal { get; init; }
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] public bool Attachable { get; init; }
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] public bool Ingress { get; init; }
    [JsonPropertyName("IPAMOptions")] public TaskIpam? IpamOptions { get; init; }
    public string Scope { get => field ?? ""; init; } = "";
}

/// <summary>The name and options of a network or IPAM driver in a task's network attachment.</summary>
public sealed record NetworkDriver
{
    public string Name { get => field ?? ""; init; } = "";
    public IReadOnlyDictionary<string, string> Options { get; init => field = value ?? Empty.Map; } = Empty.Map;
}

/// <summary>The <c>IPAMOptions</c> of a network in a task's network attachment: its IPAM driver and subnets.</summary>
public sealed record TaskIpam
{
    public NetworkDriver? Driver { get; init; }
    public IReadOnlyList<TaskIpamConfig> Configs { get; init => field = value ?? []; } = [];
}

/// <summary>One subnet of <c>TaskIpam</c>, with its range for allocation and its gateway.</summary>
public sealed record TaskIpamConfig
{
    public string? Subnet { get; init; }
    public string? Range { get; init; }
    public string? Gateway { get; init; }
}
