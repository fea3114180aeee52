using System.Globalization;
using Orchestrator.Tests.Bench.Services;

namespace Orchestrator.Tests.Bench.Registries;

/// <summary>The cluster's registry (one node, one copy) and Debian's <c>docker-registry</c>, both over TLS on this machine.</summary>
internal sealed class RegistryPair : IAsyncDisposable
{
    internal const int PeerPort = 25_002;

    private const int OrchPort = 25_001;

    /// <summary>
    /// With a certificate, because the cluster's registry always has one, and with a log of the calls, which are counted.
    /// </summary>
    private static readonly string PeerCommand = string.Create(CultureInfo.InvariantCulture, $$"""
        sh -ec '
        openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -days 2 -subj /CN=bench -keyout ROOT/key.pem -out ROOT/cert.pem 2>/dev/null
        echo "{version: 0.1, log: {level: error}, storage: {filesystem: {rootdirectory: ROOT/data} }, http: {addr: \"127.0.0.1:{{PeerPort}}\", secret: bench, tls: {certificate: ROOT/cert.pem, key: ROOT/key.pem} } }" >ROOT/config.yml
        exec docker-registry serve ROOT/config.yml'
        """);

    private RegistryPair(PeerDaemon orch, PeerDaemon peer) => (Orch, Peer) = (orch, peer);

    internal PeerDaemon Orch { get; }

    internal PeerDaemon Peer { get; }

    /// <summary>The cluster's registry first.</summary>
    internal IReadOnlyList<RegistryTarget> Targets { get; private set; } = [];

    /// <param name="before">Stands before the command of each registry.</param>
    internal static async Task<RegistryPair> StartAsync(string before = "")
    {
        var both = new RegistryPair(
            PeerDaemon.Beside("orch", before + ServiceStart.OrchDaemon), PeerDaemon.Beside("registry", before + PeerCommand));
        try
        {
            var peer = new RegistryTarget($"https://127.0.0.1:{PeerPort}", null);
            both.Targets = [new($"https://127.0.0.1:{OrchPort}", await EnableAsync(both.Orch)), peer];
            await peer.WaitReadyAsync();
            return both;
        }
        catch
        {
            await both.DisposeAsync();
            throw;
        }
    }

    public async ValueTask DisposeAsync()
    {
        await Orch.DisposeAsync();
        await Peer.DisposeAsync();
    }

    /// <summary>Makes a cluster of the one daemon, switches its registry on, and returns a token.</summary>
    private static async Task<string> EnableAsync(PeerDaemon daemon)
    {
        using (var api = new EngineDriver(daemon.Socket))
            await api.WaitReadyAsync();
        await OrchAsync(daemon, "swarm", "init", "--advertise-addr", "127.0.0.1:25003", "--listen-addr", "127.0.0.1:25003");
        await OrchAsync(daemon, "registry", "enable", "--port", $"{OrchPort}", "--copies", "1");
        return await OrchAsync(daemon, "registry", "token", "create", "--push");
    }

    internal static Task<string> OrchAsync(PeerDaemon daemon, params string[] words) => daemon.RunClientAsync(OrchBinary.Path, words);
}
