using System.Collections.Immutable;
using System.Diagnostics;
using System.Net;
using System.Security.Cryptography;
using Microsoft.Extensions.Logging.Abstractions;
using Orchestrator.Runtime.Client;
using Orchestrator.Runtime.Network;
using Orchestrator.Runtime.Plugins;
using Orchestrator.Runtime.Wire;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shim;
using Orchestrator.Shim.Dns;
using Orchestrator.Shim.Ports;
using Orchestrator.Worker.Network;
using Orchestrator.Worker.Network.Host;

namespace Orchestrator.Tests.Integration.Network;

/// <summary>
/// A fixture of a host and an outside, each a network namespace, joined by a link; and one instance of the network module on the host.
/// </summary>
internal sealed class NetworkWorld : IAsyncDisposable
{
    internal static readonly IPAddress HostAddress = IPAddress.Parse("198.51.100.1");
    internal static readonly IPAddress OutsideAddress = IPAddress.Parse("198.51.100.2");

    /// <summary>Stands in for a cloud's metadata service. A test may give it to the outside.</summary>
    internal static readonly IPAddress MetadataAddress = IPAddress.Parse("198.51.100.254");

    private readonly List<IAsyncDisposable> services = [];
    private readonly bool ownsNamespaces;
    private readonly PluginHost plugins;

    private NetworkWorld(string id, string hostNs, string outsideNs, bool ownsNamespaces)
    {
        Id = id;
        HostNs = hostNs;
        OutsideNs = outsideNs;
        this.ownsNamespaces = ownsNamespaces;
        Root = Directory.CreateTempSubdirectory($"orch-net-{id}-").FullName;
        Directory.CreateDirectory(PluginFolder);
        plugins = new PluginHost(new PluginDiscovery(PluginFolder, []), TimeProvider.System, NullLogger.Instance);
        NewShim();
    }

    private TimeProvider Time { get; init; } = TimeProvider.System;

    internal string Id { get; }

    /// <summary>The directory of the plugins' sockets.</summary>
    internal string PluginFolder => Path.Combine(Root, "plugins");

    internal string HostNs { get; }

    internal string OutsideNs { get; }

    internal string Root { get; }

    internal HostNetworks Networks { get; private set; } = null!;

    internal NodeConditions Conditions { get; } = new(TimeProvider.System);

    /// <summary>The address at which a test may start a D-Bus for this host.</summary>
    internal string SystemBus => $"unix:path={Root}/bus";

    internal InProcessShim Shim { get; } = new();

    internal string ResolvConf => Path.Combine(Root, "resolv.conf");

    internal static async Task<NetworkWorld> CreateAsync(int bridgeCallsNetfilter = 0, TimeProvider? time = null)
    {
        var id = NewId();
        var (host, outside) = ($"/run/netns/oh{id}", $"/run/netns/oo{id}");
        Run("ip", "netns", "add", $"oh{id}");
        Run("ip", "netns", "add", $"oo{id}");
        var world = new NetworkWorld(id, host, outside, ownsNamespaces: true) { Time = time ?? TimeProvider.System };
        try
        {
            await StockNetwork.ApplyAsync(host, trusted: OutsideAddress);
            In(outside, "ip", "link", "set", "lo", "up");
            In(host, "ip", "link", "set", "lo", "up");
            In(host, "ip", "link", "add", "up0", "type", "veth", "peer", "name", "up0", "netns", $"oo{id}");
            In(host, "ip", "addr", "add", "198.51.100.1/24", "dev", "up0");
            In(outside, "ip", "addr", "add", "198.51.100.2/24", "dev", "up0");
            In(host, "ip", "link", "set", "up0", "up");
            In(outside, "ip", "link", "set", "up0", "up");
            In(host, "ip", "route", "add", "default", "via", "198.51.100.2");
            if (bridgeCallsNetfilter != 0 || Directory.Exists("/proc/sys/net/bridge")) // stock kernels do not load br_netfilter
                In(host, "sh", "-c", $"echo {bridgeCallsNetfilter} > /proc/sys/net/bridge/bridge-nf-call-iptables");
            await world.OpenAsync();
            return world;
        }
        catch
        {
            await world.DisposeAsync();
            throw;
        }
    }

    /// <summary>Another daemon on the same host.</summary>
    internal async Task<NetworkWorld> NeighbourAsync()
    {
        var neighbour = new NetworkWorld(NewId(), HostNs, OutsideNs, ownsNamespaces: false);
        await neighbour.OpenAsync();
        return neighbour;
    }

    /// <summary>The daemon of a host at the other end of the wire.</summary>
    internal async Task<NetworkWorld> OppositeAsync()
    {
        var opposite = new NetworkWorld(NewId(), OutsideNs, HostNs, ownsNamespaces: false);
        await StockNetwork.ApplyAsync(OutsideNs, index: 1, trusted: HostAddress);
        await opposite.OpenAsync();
        return opposite;
    }

    /// <summary>Leaves it to orch's own rules which packets pass.</summary>
    internal void RemoveFirewall() => In(HostNs, StockNetwork.RemoveFirewall);

    /// <summary>The daemon goes without a word and another takes its place; the shim stays.</summary>
    internal async Task CrashAsync()
    {
        // Disposal closes handles, which is what the kernel does for a killed process; it takes nothing down.
        await Networks.DisposeAsync();
        await OpenAsync();
    }

    internal async Task NewShimAsync(params int[] heldPorts)
    {
        foreach (var service in services)
            await service.DisposeAsync();
        services.Clear();

        // A child that another test is just starting has copies of this process's sockets until its exec.
        await Shell.EventuallyAsync("the old shim's ports are free", () => Task.FromResult(In(HostNs, "ss", "-ltunH")),
            listening => !heldPorts.Any(port => listening.Contains($":{port} ", StringComparison.Ordinal)));
        NewShim();
    }

    internal async Task<HostNetwork> NetworkAsync(string id, string subnet, string gateway, bool isInternal = false)
        => await Networks.EnsureNetworkAsync(
            new HostNetwork
            {
                Id = id, Name = id, Subnets = [new Subnet(IPNetwork.Parse(subnet), IPAddress.Parse(gateway))], Internal = isInternal,
            },
            default);

    internal Task<Sandbox> ContainerAsync(string id, string network, params ImmutableArray<PortRequest> hostPorts) => Networks.AttachAsync(
        new SandboxRequest
        {
            Id = id, Hostname = id, Endpoints = [new EndpointRequest { NetworkId = network, Aliases = [id] }], HostPorts = hostPorts,
        },
        default);

    /// <summary>Publishes the service port to the containers' first interfaces.</summary>
    internal Task<ServiceTableResult> PublishAsync(ulong version, int port, int target, params Sandbox[] backends)
        => Networks.ApplyServicesAsync(Table(version, port, target, PortProtocol.Tcp, backends), default);

    internal static ServiceTable Table(ulong version, int port, int target, PortProtocol protocol, params Sandbox[] backends) => new()
    {
        Version = version,
        Ports =
        [
            new PublishedPort
            {
                ServiceId = "svc", ServiceName = "web", Protocol = protocol, Port = port, TargetPort = target,
                Backends = [.. backends.Select(backend => new Backend(backend.Endpoints[0].Address!))],
            },
        ],
    };

    /// <summary>The same table, its ports on one address.</summary>
    internal static ServiceTable On(IPAddress address, ServiceTable table) =>
        table with { Ports = [.. table.Ports.Select(port => port with { HostIp = address })] };

    public async ValueTask DisposeAsync()
    {
        try
        {
            if (Networks is not null)
            {
                await Networks.RemoveAllAsync(default);
                await Networks.DisposeAsync();
            }

            foreach (var service in services)
                await service.DisposeAsync();
        }
        finally
        {
            if (ownsNamespaces)
            {
                Run("ip", "netns", "del", $"oh{Id}");
                Run("ip", "netns", "del", $"oo{Id}");
            }

            plugins.Dispose();
            Directory.Delete(Root, recursive: true);
        }
    }

    internal static string In(string ns, params string[] command) => Run("nsenter", [$"--net={ns}", .. command]);

    internal static string Run(string program, params string[] arguments)
    {
        using var process = Process.Start(
            new ProcessStartInfo(program, arguments)
            {
                UseShellExecute = false, RedirectStandardOutput = true, RedirectStandardError = true,
            })!;
        var error = process.StandardError.ReadToEndAsync();
        var output = process.StandardOutput.ReadToEnd();
        process.WaitForExit();
        return process.ExitCode == 0
            ? output
            : throw new InvalidOperationException($"{program} {string.Join(' ', arguments)}: {error.Result} {output}");
    }

    private static string NewId() => Convert.ToHexStringLower(RandomNumberGenerator.GetBytes(3));

    private async Task OpenAsync()
    {
        var options = new NetworkOptions
        {
            InstanceId = Id, ExecRoot = Path.Combine(Root, "run"), DataRoot = Path.Combine(Root, "data"), HostNetnsPath = HostNs,
            Plugins = plugins, Conditions = Conditions, SystemBus = SystemBus, MetadataAddresses = [MetadataAddress],
        };
        Networks = await HostNetworks.OpenAsync(options, Shim, Time, NullLogger<HostNetworks>.Instance);
    }

    private void NewShim()
    {
        var names = new DnsShimService(HostNs, ResolvConf, TimeProvider.System, NullLogger<DnsShimService>.Instance);
        var ports = new PortShimService(HostNs, TimeProvider.System, NullLogger<PortShimService>.Instance);
        services.AddRange([names, ports]);
        Shim.Services = new Dictionary<string, IShimService> { [names.Name] = names, [ports.Name] = ports };
    }
}

/// <summary>A shim without a process: calls go straight to the services.</summary>
internal sealed class InProcessShim : IShimCaller
{
    internal IReadOnlyDictionary<string, IShimService> Services { get; set; } = new Dictionary<string, IShimService>();

    public async Task<ReadOnlyMemory<byte>> CallAsync(
        string service, string operation, ReadOnlyMemory<byte> request, CancellationToken stop)
    {
        ReadOnlyMemory<byte> response = default;
        try
        {
            await Services[service].HandleAsync(operation, request, reply =>
            {
                response = reply.ToArray();
                return ValueTask.CompletedTask;
            }, stop);
        }
        catch (Exception error) when (error is not (ShimException or OperationCanceledException))
        {
            throw new ShimException(error.Message, error);
        }

        return response;
    }

    public IAsyncEnumerable<ReadOnlyMemory<byte>> StreamAsync(
        string service, string operation, ReadOnlyMemory<byte> request, CancellationToken stop)
        => throw new NotSupportedException();

    public IAsyncEnumerable<ShimMessage> ExchangeAsync(string service, string operation, ShimMessage request, CancellationToken stop)
        => throw new NotSupportedException();
}
