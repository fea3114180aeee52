using System.Security.Cryptography;
using System.Text;
using Microsoft.AspNetCore.Http;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Tests.Unit.Cli.Commands.Nodes.Restarts;

/// <summary>A node of <see cref="FakeServers"/>.</summary>
internal sealed class FakeServer(int number, bool isManager)
{
    internal string Name => $"host{number}";
    internal string Address => $"10.0.0.{number}";
    internal bool IsManager => isManager;
    internal string Version { get; set; } = "0.15.0";
    internal bool IsLocked { get; set; }
    internal bool IsAway { get; set; }

    internal int Boots { get; set; }
    internal string Identity { get; set; } = "server";

    /// <summary>Runs in place of the reboot, and returns the exit code of systemctl, or 255 to end the login.</summary>
    internal Func<int>? OnReboot { get; set; }

    /// <summary>Runs in place of the restart, and returns the exit code of ssh.</summary>
    internal Func<int>? OnInstall { get; set; }
}

/// <summary>A cluster with autolock whose daemons are fakes, an ssh that leads to them, and a release. host1 leads.</summary>
internal sealed class FakeServers(string release) : IAsyncDisposable
{
    internal const string Key = "SWMKEY-1-secret";

    private const string Login = """
        [ -e "$host.sock" ] || exit 255
        dial() {
            # AF_UNIX and SOCK_STREAM are both 1. Loading the module that names them takes longer than the whole call.
            perl -e 'socket $s, 1, 1, 0; connect $s, pack("S Z108", 1, shift) or die $!; $keep = shift; if (fork) {
                syswrite STDOUT, $b while sysread $s, $b, 65536 } else {
                close STDOUT; syswrite $s, $b while sysread STDIN, $b, 65536; shutdown $s, 1 unless $keep }' "$host.sock" "$1"
        }
        get() { printf 'GET %s HTTP/1.0\r\n\r\n' "$1" | dial keep | sed '1,/^\r$/d'; }
        case $1 in *dial-stdio*) dial ''; exit ;; esac
        """;

    private const string Commands = """
        case $command in
        *dial-stdio*) dial keep <"$input" ;;
        *ORCH_UPLOAD*) ;;
        'systemctl reboot'*) code=$(get /ssh/reboot); [ "$code" != 255 ] || exit 255; (exit "$code") ;;
        'cd /job'*) [ "$code" != 255 ] || exit 255; printf '%s\nruns\n' "$code" ;;
        *) if grep -q install-upload "$input"; then
               code=$(get /ssh/install) && echo /job
           else
               get /ssh/look
           fi ;;
        esac
        """;

    private readonly string folder = Directory.CreateTempSubdirectory("orch-test-").FullName;
    private readonly List<FakeEngine> engines = [];
    private readonly Lock guard = new();

    internal List<FakeServer> Hosts { get; } = [];

    internal Swarm Swarm { get; set; } = new() { Id = "swarm", Spec = new() { EncryptionConfig = new() { AutoLockManagers = true } } };

    internal IReadOnlyList<Service> Services { get; set; } = [];

    /// <summary>The reboots, the installations with the heartbeat period of their time, and the unlocks.</summary>
    internal List<string> Acts { get; } = [];

    /// <summary>Runs before each response about the swarm.</summary>
    internal Action? OnSwarmRead { get; set; }

    internal string Logins => File.ReadAllText($"{folder}/logins");

    internal FakeServer this[int number] => Hosts[number - 1];

    internal static async Task<FakeServers> StartAsync(int managers, int workers, string release = "0.16.0")
    {
        var servers = new FakeServers(release);
        FakeSsh.Write(servers.folder, Login, Commands);
        await File.WriteAllTextAsync($"{servers.folder}/orch_{release}_amd64.deb", "package");
        await File.WriteAllTextAsync(
            $"{servers.folder}/SHA256SUMS", $"{Convert.ToHexString(SHA256.HashData("package"u8))}  orch_{release}_amd64.deb\n");
        foreach (var number in Enumerable.Range(1, managers + workers))
        {
            var (host, engine) = (new FakeServer(number, number <= managers), await FakeEngine.StartAsync());
            engine.Otherwise = http => servers.RespondAsync(host, http);
            File.CreateSymbolicLink($"{servers.folder}/{host.Address}.sock", engine.Socket);
            servers.Hosts.Add(host);
            servers.engines.Add(engine);
        }

        return servers;
    }

    internal Task<CliResult> UpgradeAsync(string arguments, string input = "") => Run.OrchAsync(
        new SkippingTime(), ["-H", "ssh://root@10.0.0.1", "node", "upgrade", "--release", folder, .. arguments.Split(' ')], "/", input,
        ("PATH", folder));

    internal Task<CliResult> RebootAsync(params string[] arguments) =>
        Run.OrchAsync(new SkippingTime(), ["-H", "ssh://root@10.0.0.1", "node", "reboot", .. arguments], "/", "", ("PATH", folder));

    internal int Reboot(FakeServer host)
    {
        (host.Boots, host.IsLocked) = (host.Boots + 1, host.IsManager && Swarm.Spec.EncryptionConfig.AutoLockManagers);
        return 0;
    }

    internal int Restart(FakeServer host)
    {
        (host.Version, host.IsLocked) = (release, host.IsManager && Swarm.Spec.EncryptionConfig.AutoLockManagers);
        return 0;
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var engine in engines)
            await engine.DisposeAsync();
        Directory.Delete(folder, recursive: true);
    }

    private async Task RespondAsync(FakeServer host, HttpContext http)
    {
        byte[]? response;
        http.Response.Headers.Server = $"orch/{host.Version} (linux)";
        lock (guard)
            response = Respond(host, http, ((MemoryStream)http.Request.Body).ToArray());
        if (response is null)
            http.Abort();
        else
            await http.Response.Body.WriteAsync(response);
    }

    private byte[]? Respond(FakeServer host, HttpContext http, byte[] body)
    {
        var path = http.Request.Path.Value!;
        var hasQuorum = Hosts.Count(IsServing) > Hosts.Count(other => other.IsManager) / 2;
        switch (path)
        {
            case "/ssh/look":
                return Encoding.UTF8.GetBytes("kernel=6.1\nmachine=x86_64\nsystemd=yes\nfree=9000000\npackage=deb\n"
                    + $"identity={host.Identity}\n"
                    + $"version=orch version {host.Version}\nbuild={host.Version}\n{(host.IsAway ? "" : "active=yes\n")}");
            case "/ssh/install":
                Acts.Add($"install {host.Name} {Swarm.Spec.Dispatcher.HeartbeatPeriod.TotalSeconds}s");
                return Encoding.UTF8.GetBytes($"{host.OnInstall?.Invoke() ?? Restart(host)}");
            case "/ssh/reboot":
                Acts.Add($"reboot {host.Name} {Swarm.Spec.Dispatcher.HeartbeatPeriod.TotalSeconds}s");
                return Encoding.UTF8.GetBytes($"{host.OnReboot?.Invoke() ?? Reboot(host)}");
            case not null when host.IsAway:
                return null;
            case "/info":
                return Encoding.UTF8.GetBytes($$"""{"Swarm":{{Encoding.UTF8.GetString(ModelJson.Write(Describe(host)))}}}""");
            case "/swarm/unlock" when ModelJson.Read<SwarmUnlockRequest>(body).UnlockKey == Key:
                Acts.Add($"unlock {host.Name}");
                host.IsLocked = false;
                return [];
            case "/swarm/unlock":
                return Refuse(http, 400, "invalid key provided");
            case not null when !IsServing(host) || !hasQuorum || path == "/orch/proxy/logs":
                return Refuse(http, 503, "unavailable");
            case "/services":
                return ModelJson.Write(Services);
            case "/orch/problems" or "/orch/rebalance":
                return [.. "{}"u8];
            case "/swarm/update" when http.Request.Query["version"] != $"{Swarm.Version.Index}":
                return Refuse(http, 500, "update out of sequence");
            case "/swarm/update":
                Swarm = Swarm with { Spec = ModelJson.Read<SwarmSpec>(body), Version = new(Swarm.Version.Index + 1) };
                return [];
            case "/swarm":
                OnSwarmRead?.Invoke();
                return ModelJson.Write(Swarm);
            case "/swarm/unlockkey":
                return ModelJson.Write(new UnlockKeyReply { UnlockKey = Key });
            case "/nodes":
                return ModelJson.Write<IReadOnlyList<Node>>([.. Hosts.Select(ToNode)]);
            default:
                return Hosts.Find(other => path == $"/nodes/id-{other.Name}") is { } found ? ModelJson.Write(ToNode(found)) : [.. "[]"u8];
        }
    }

    private static byte[] Refuse(HttpContext http, int status, string message)
    {
        http.Response.StatusCode = status;
        return Encoding.UTF8.GetBytes($$"""{"message":"{{message}}"}""");
    }

    private static bool IsServing(FakeServer host) => host is { IsManager: true, IsLocked: false, IsAway: false };

    private SwarmInfo Describe(FakeServer host) => new()
    {
        NodeId = $"id-{host.Name}", NodeAddr = host.Address, ControlAvailable = IsServing(host), Encryption = "off",
        LocalNodeState = host.IsLocked ? LocalNodeState.Locked : LocalNodeState.Active,
        RemoteManagers =
            [.. Hosts.Where(h => h.IsManager).Select(h => new PeerNode { NodeId = $"id-{h.Name}", Addr = $"{h.Address}:2377" })],
    };

    private Node ToNode(FakeServer host) => new()
    {
        Id = new($"id-{host.Name}"),
        Description = new()
        {
            Hostname = host.Name, Engine = new() { EngineVersion = host.Version }, Boot = new() { Id = $"{host.Boots}" },
        },
        Status = new() { State = NodeState.Ready, Addr = host.Address },
        ManagerStatus = host.IsManager
            ? new() { Leader = host == Hosts[0], Reachability = IsServing(host) ? Reachability.Reachable : Reachability.Unreachable }
            : null,
    };

    /// <summary>The pauses between polls pass at once. The time limits of calls stay real, for the sake of slow machines.</summary>
    private sealed class SkippingTime : TimeProvider
    {
        private long skipped;

        public override long TimestampFrequency => TimeSpan.TicksPerSecond;

        public override long GetTimestamp() => Interlocked.Read(ref skipped);

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            if (dueTime < TimeSpan.Zero || dueTime > TimeSpan.FromSeconds(5))
                return base.CreateTimer(callback, state, dueTime, period);
            Interlocked.Add(ref skipped, dueTime.Ticks);
            return base.CreateTimer(callback, state, TimeSpan.FromMilliseconds(5), period);
        }
    }
}
