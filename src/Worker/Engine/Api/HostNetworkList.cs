using System.Net.Sockets;
using System.Security.Cryptography;
using System.Text;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Protocol;
using Orchestrator.Worker.Engine.Containers;
using Orchestrator.Worker.Engine.Events;
using Orchestrator.Worker.Network;
using Orchestrator.Worker.Network.Host;

namespace Orchestrator.Worker.Engine.Api;

/// <summary>This host's local networks, as the API shows and changes them.</summary>
public sealed class HostNetworkList(
    INetworks networks, ContainerHost containers, string dataRoot, CorruptRecordStore unreadable, TimeProvider time)
        : IHostNetworks
{
    private readonly HostNetworkMetadataStore metadataStore = HostNetworkMetadataStore.Open(dataRoot, unreadable);

    public required EngineEvents Events { get; init; }

    public NetworkDefaults Defaults { get; init; } = NetworkDefaults.None;

    public async Task<IReadOnlyList<Shared.Model.Network>> ListAsync(CancellationToken stop)
    {
        var existing = await networks.ListNetworksAsync(stop);
        var templates = metadataStore.All.Where(n => n.Value.Template is not null).Select(n => Template(n.Key, n.Value));
        return [.. existing.Where(n => !n.IsOfCluster).Select(Shown), .. templates, BuiltIn("host", "host"), BuiltIn("none", "null")];
    }

    public async Task<IReadOnlyList<Shared.Model.Network>> ListExistingAsync(CancellationToken stop) =>
        [.. (await networks.ListNetworksAsync(stop)).Where(n => n.IsOfCluster).Select(n => Shown(n) with { Scope = "swarm" })];

    public async Task<IReadOnlyDictionary<string, NetworkContainer>> ContainersAsync(NetworkId id, CancellationToken stop)
    {
        var sandboxes = await networks.ListSandboxesAsync(stop);
        var found = new Dictionary<string, NetworkContainer>(StringComparer.Ordinal);
        if (!sandboxes.Values.Any(s => s.Endpoints.Any(e => e.NetworkId == id.Value)))
            return found;
        var names = containers.List(new ContainerQuery { All = true })
            .ToDictionary(c => c.Id, c => c.Names is [var name, ..] ? name.TrimStart('/') : "", StringComparer.Ordinal);
        foreach (var (container, sandbox) in sandboxes)
        {
            if (sandbox.Endpoints.FirstOrDefault(e => e.NetworkId == id.Value) is not { } endpoint)
                continue;
            found[container] = new NetworkContainer
            {
                Name = names.GetValueOrDefault(container, ""),
                EndpointId = Hash($"{id}/{container}"),
                MacAddress = string.Join(':', endpoint.Mac.GetAddressBytes().Select(b => b.ToString("x2"))),
                Ipv4Address = endpoint.Address is null ? "" : $"{endpoint.Address}/{endpoint.PrefixLength}",
                Ipv6Address = endpoint.Address6 is null ? "" : $"{endpoint.Address6}/{endpoint.PrefixLength6}",
            };
        }

        return found;
    }

    public Task<int?> TunnelMtuAsync(CancellationToken stop) => networks.TunnelMtuAsync(stop);

    public Ipam? FindRequestedIpam(NetworkId id) => metadataStore.Find(id.Value)?.Ipam;

    public async Task<NetworkId> CreateAsync(NetworkCreateRequest request, CancellationToken stop)
    {
        var problems = new List<Problem>();
        var from = request.ConfigFrom is { Network.Length: > 0 } reference ? reference.Network : null;
        if (from is not null)
            request = ConfigFromPlan.Fill(request, metadataStore.FindTemplate(from), problems);
        request = Defaults.Fill(request);
        var network = HostNetworkRequest.Plan(IdText.Host(RandomNumberGenerator.GetBytes(32)), request, problems);
        if (problems.Count > 0)
            throw new ApiException(400, string.Join("; ", problems), problems);
        try
        {
            if (!request.ConfigOnly)
                await networks.EnsureNetworkAsync(network, stop);
        }
        catch (NetworkException overlap) when (overlap.RangeTaken)
        {
            throw new ApiException(403, overlap.Message, inner: overlap); // clients read 409 as a name that exists
        }

        metadataStore.Set(network.Id, new HostNetworkMetadata
        {
            Created = time.GetUtcNow(),
            Attachable = request.Attachable,
            Labels = request.Labels.ToDictionary(StringComparer.Ordinal),
            Options = request.Options.ToDictionary(StringComparer.Ordinal),
            Ipam = request.Ipam,
            ConfigFrom = from,
            Template = request.ConfigOnly ? request : null,
        });

        Publish("create", network.Id, network.Name, network.Driver);
        return new NetworkId(network.Id);
    }

    public async Task RemoveAsync(NetworkId id, CancellationToken stop)
    {
        var all = await networks.ListNetworksAsync(stop);
        var existing = all.FirstOrDefault(n => n.Id == id.Value);
        var name = existing?.Name ?? id.Value;
        if (metadataStore.Find(id.Value)?.Template is { } template)
        {
            var user = metadataStore.All.FirstOrDefault(n => n.Value.ConfigFrom == template.Name).Key
                ?? all.FirstOrDefault(n => n.ConfigFrom == template.Name)?.Id;
            if (user is not null)
                throw new ApiException(403, $"configuration network \"{template.Name}\" is in use by network {user[..12]}");
            name = template.Name;
        }

        try
        {
            await networks.RemoveNetworkAsync(id.Value, stop);
            metadataStore.Remove(id.Value);
        }
        catch (NetworkException refused)
        {
            throw new ApiException(403, refused.Message, inner: refused);
        }

        Publish("destroy", id.Value, name, existing?.Driver ?? "null");
    }

    public Task ConnectAsync(string network, NetworkConnectRequest request, CancellationToken stop) =>
        metadataStore.All.Values.Any(n => n.Template?.Name == network)
            ? throw new ApiException(403, $"network {network} is a configuration-only network: containers cannot be connected to it")
            : RewireAsync(() => containers.ConnectAsync(request.Container, network, request.EndpointConfig, stop));

    /// <summary>Ignores <c>Force</c>, which removes endpoints without a container: here an endpoint ends with its container.</summary>
    public Task DisconnectAsync(string network, NetworkDisconnectRequest request, CancellationToken stop) =>
        RewireAsync(() => containers.DisconnectAsync(request.Container, network, stop));

    /// <summary>Gives a network of the cluster the settings of this host's configuration-only network.</summary>
    internal static HostNetwork Configure(Shared.Model.Network network, string dataRoot, CorruptRecordStore unreadable) =>
        ConfigFromPlan.ForCluster(network, HostNetworkMetadataStore.Open(dataRoot, unreadable).FindTemplate(network.ConfigFrom!.Network));

    private static async Task RewireAsync(Func<Task> change)
    {
        try
        {
            await change();
        }
        catch (ContainerConflictException refused)
        {
            throw new ApiException(403, refused.Message, inner: refused);
        }
    }

    private void Publish(string action, string id, string name, string driver) =>
        Events.Publish(
            "network", action, id, new Dictionary<string, string>(StringComparer.Ordinal) { ["name"] = name, ["type"] = driver });

    private Shared.Model.Network Shown(HostNetwork network)
    {
        var metadata = metadataStore.Find(network.Id);
        return new Shared.Model.Network
        {
            Name = network.Name,
            Id = new NetworkId(network.Id),
            Created = metadata?.Created ?? default,
            Scope = "local",
            Driver = network.Driver,
            EnableIpv4 = network.Has(AddressFamily.InterNetwork) || !network.Has(AddressFamily.InterNetworkV6),
            EnableIpv6 = network.Has(AddressFamily.InterNetworkV6),
            Internal = network.Internal,
            Attachable = metadata?.Attachable ?? false,
            ConfigFrom = metadata?.ConfigFrom is { } from ? new NetworkReference { Network = from } : null,
            Ipam = new Ipam
            {
                Driver = metadata?.Ipam?.Driver is { Length: > 0 } driver ? driver : "default",
                Options = metadata?.Ipam?.Options,
                Config = network.HasNullIpam
                    ? [new() { Subnet = NetworkPlugins.NullSubnet }]
                    : [.. network.Subnets.Select(s => Shown(s, metadata?.Ipam?.Config.FirstOrDefault(c => IsFor(c, s))))],
            },
            Options = metadata?.Options ?? [],
            Labels = metadata?.Labels ?? [],
        };
    }

    private static bool IsFor(IpamConfig asked, Subnet subnet) =>
        AddressText.TryReadNetwork(asked.Subnet, out var prefix) && prefix == subnet.Prefix;

    private static IpamConfig Shown(Subnet subnet, IpamConfig? asked) => new()
    {
        Subnet = subnet.Prefix.ToString(),
        Gateway = subnet.HasGateway ? subnet.Gateway.ToString() : null,
        IpRange = subnet.Range?.ToString(),
        AuxiliaryAddresses = asked?.AuxiliaryAddresses,
    };

    private static Shared.Model.Network Template(string id, HostNetworkMetadata metadata) => new()
    {
        Name = metadata.Template!.Name,
        Id = new NetworkId(id),
        Created = metadata.Created,
        Scope = "local",
        Driver = "null",
        ConfigOnly = true,
        EnableIpv4 = metadata.Template.EnableIpv4 ?? true,
        EnableIpv6 = metadata.Template.EnableIpv6 ?? false,
        Internal = metadata.Template.Internal,
        Ipam = metadata.Template.Ipam ?? new Ipam(),
        Options = metadata.Options,
        Labels = metadata.Labels,
    };

    private Shared.Model.Network BuiltIn(string name, string driver) => new()
    {
        Name = name,
        Id = new NetworkId(Hash($"{InstanceId.FromDataRoot(dataRoot)}/{name}")),
        Scope = "local",
        Driver = driver,
        EnableIpv4 = false,
    };

    private static string Hash(string text) => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)));
}
