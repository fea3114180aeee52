using System.Collections.Concurrent;
using Orchestrator.Cli.Client;
using Orchestrator.Cli.Commands;
using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Server.Import.Sources;

/// <summary>The connections to Docker's daemons. A Swarm's manager shows the containers, volumes and images of its own host only.</summary>
internal sealed class DockerHosts : IDisposable
{
    /// <summary>Without a socket's path, a host that has orch would connect an ssh client to orch's daemon.</summary>
    private const string DockerSocket = "/var/run/docker.sock";

    /// <summary>The port that IANA has registered for Docker's API without TLS.</summary>
    private const int PlainPort = 2375;

    private readonly Shell shell;
    private readonly ConcurrentDictionary<string, EngineClient> clients = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, string> addresses;

    /// <param name="from">An address or the name of a context.</param>
    /// <param name="known">Addresses by the id or name of a node.</param>
    internal DockerHosts(Shell shell, string from, IReadOnlyDictionary<string, string> known)
    {
        (this.shell, From, addresses) = (shell, from, new(known, StringComparer.Ordinal));
        Main = Connect(from, null);
    }

    internal string From { get; }

    /// <summary>The Swarm's manager, or the host of the Compose project.</summary>
    internal EngineClient Main { get; }

    /// <summary>The given addresses, and those of the hosts that were read, by their ids.</summary>
    internal IReadOnlyDictionary<string, string> Addresses => addresses;

    internal EngineClient this[string host] => clients.GetOrAdd(addresses[host], text => Connect(text, Main.Address));

    /// <summary>The addresses that have been reached without TLS.</summary>
    internal IEnumerable<string> PlainAddresses => clients.Values.Prepend(Main).Select(client => client.Address)
        .Where(address => address.Tcp is { IsPlain: true }).Select(address => address.Url).Distinct().Order(StringComparer.Ordinal);

    /// <param name="text">An address or the name of a context.</param>
    /// <param name="manager">The manager's address. The certificates of its context also serve the other hosts.</param>
    internal static EngineAddress Resolve(string text, EngineAddress? manager, IReadOnlyDictionary<string, string> environment)
    {
        var isAddress = text.StartsWith('/') || text.Contains("://", StringComparison.Ordinal);
        var dockers = environment.Where(v => !v.Key.StartsWith("ORCH_", StringComparison.Ordinal) && v.Key != "DOCKER_HOST")
            .ToDictionary(StringComparer.Ordinal);
        var address = EngineAddress.Find(isAddress ? new(text) : new(null) { Context = text }, dockers);
        return address switch
        {
            { Ssh: { Socket: null } ssh } => address with { Ssh = ssh with { Socket = DockerSocket } },
            { Tcp: { Port: PlainPort } plain } when string.IsNullOrEmpty(dockers.GetValueOrDefault("DOCKER_TLS_VERIFY")) =>
                address with { Tcp = plain with { IsPlain = true } },
            { Tcp: { } tcp } when isAddress && manager?.Tcp is { } first => address with { Tcp = tcp with { Files = first.Files } },
            _ => address,
        };
    }

    /// <summary>The address of another node's daemon, reached in the same way as the manager's.</summary>
    internal static string Derive(EngineAddress manager, string address)
    {
        var host = address.Contains(':', StringComparison.Ordinal) ? $"[{address}]" : address;
        return manager switch
        {
            { Tcp: { } tcp } => $"tcp://{host}:{tcp.Port}",
            { Ssh: { } ssh } => $"ssh://{(ssh.User is null ? "" : Uri.EscapeDataString(ssh.User) + "@")}{host}"
                + $"{(ssh.Port is null ? "" : $":{ssh.Port}")}{(ssh.Socket == DockerSocket ? "" : ssh.Socket)}",
            _ => $"ssh://{host}",
        };
    }

    /// <summary>Adds the host's containers, volumes and images, or the reason why they cannot be read.</summary>
    /// <param name="mainId">The id of the host of <see cref="Main"/>.</param>
    internal async Task<SourceHost> ReadAsync(SourceHost host, string mainId, CancellationToken stop)
    {
        var address = addresses[host.Id] = host.Id == mainId ? From
            : addresses.GetValueOrDefault(host.Id) ?? addresses.GetValueOrDefault(host.Name) ?? Derive(Main.Address, host.Address);
        var advice = $"give its address: --node {host.Name}=DOCKER_HOST";
        if (!host.IsReady)
            return host with { Problem = "it is down" };
        try
        {
            var client = this[host.Id];
            if (host.Id != mainId && (await DockerInfo.ReadAsync(client, stop)).NodeId != host.Id)
                return host with { Problem = $"the daemon at {address} is another one; {advice}" };
            return host with
            {
                Containers = await client.GetAsync<IReadOnlyList<ContainerSummary>>("/containers/json?all=1", stop),
                Volumes = (await client.GetAsync<VolumeListReply>("/volumes", stop)).Volumes,
                Images = await client.GetAsync<IReadOnlyList<ImageSummary>>("/images/json", stop),
            };
        }
        catch (Exception e) when (e is EngineUnreachableException or EngineException)
        {
            return host with { Problem = $"Docker at {address} cannot be read ({Cause(e)}); {advice}" };
        }
    }

    /// <summary>The client's own message speaks of orch's daemon.</summary>
    internal static string Cause(Exception e) => e.InnerException switch
    {
        System.Net.Sockets.SocketException { SocketErrorCode: System.Net.Sockets.SocketError.AddressNotAvailable } => "no such socket",
        { } inner => inner.Message,
        _ => e.Message,
    };

    public void Dispose()
    {
        Main.Dispose();
        foreach (var client in clients.Values)
            client.Dispose();
    }

    private EngineClient Connect(string text, EngineAddress? manager) =>
        new(Resolve(text, manager, shell.Environment), shell.Time, shell.Ssh);
}

/// <summary>The part of a daemon's <c>GET /info</c> that an import needs.</summary>
/// <param name="NodeId">Empty outside of a Swarm.</param>
internal sealed record DockerInfo(string Name, string Machine, string NodeId, string Address, bool IsManager)
{
    internal static async Task<DockerInfo> ReadAsync(EngineClient client, CancellationToken stop)
    {
        var info = await client.GetAsync<InfoReply>("/info", stop);
        return new(info.Name, info.Architecture, info.Swarm.NodeId, info.Swarm.NodeAddr, info.Swarm.ControlAvailable);
    }
}
