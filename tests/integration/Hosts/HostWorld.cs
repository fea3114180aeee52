using System.Collections.Immutable;
using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Orchestrator.Runtime;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Worker;
using Orchestrator.Worker.Engine;
using Orchestrator.Worker.Engine.Containers;
using Orchestrator.Worker.Engine.Recovery;
using Orchestrator.Worker.Images;

namespace Orchestrator.Tests.Integration.Hosts;

/// <summary>
/// A worker host with temporary roots and a shim process of its own, in a network namespace; disposing leaves nothing of it.
/// </summary>
internal sealed class HostWorld : IAsyncDisposable, IProgress<ProgressMessage>
{
    internal const string Image = "busybox:latest";

    /// <summary>Only there so that a broken test ends.</summary>

    private readonly string name = "hw" + Convert.ToHexStringLower(RandomNumberGenerator.GetBytes(3));
    private readonly StringBuilder output = new();
    private WorkerHost? host;

    private HostWorld()
    {
    }

    internal WorkerHost Host => host ?? throw new InvalidOperationException("the host was stopped");

    internal ContainerHost Containers => Host.Containers;

    internal string Root => $"/tmp/orch-{name}";

    /// <summary>The progress output of image loads and builds, and the log.</summary>
    internal string Output
    {
        get
        {
            lock (output)
                return output.ToString();
        }
    }

    internal static CancellationToken Soon => new CancellationTokenSource(TestTimeout.Default).Token;

    private string Netns => $"/run/netns/{name}";

    internal string DataRoot => $"{Root}/data";

    internal string ExecRoot => $"{Root}/run";

    /// <summary>Sets the daemon's options other than its roots.</summary>
    internal Func<WorkerHostOptions, WorkerHostOptions> Configure { get; set; } = options => options;

    /// <summary>A host that runs and has busybox.</summary>
    /// <param name="remap">The ids of its containers; null: the host's.</param>
    internal static Task<HostWorld> StartAsync(UserRemap? remap = null) => StartAsync(options => options with { Remap = remap });

    /// <param name="configure">Sets the daemon's options other than its roots.</param>
    internal static async Task<HostWorld> StartAsync(Func<WorkerHostOptions, WorkerHostOptions> configure)
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "needs root: namespaces, mounts and cgroups are made");
        var image = TestImages.Busybox(Image);
        var world = new HostWorld { Configure = configure };
        try
        {
            (await Shell.RunAsync("ip", ["netns", "add", world.name])).Succeeded();
            await StockNetwork.ApplyAsync(world.Netns);
            await world.InsideAsync("ip", "link", "set", "lo", "up");
            await world.StartDaemonAsync();
            await world.Host.Images.LoadAsync(new MemoryStream(image), world, Soon);
            return world;
        }
        catch
        {
            await world.DisposeAsync();
            throw;
        }
    }

    /// <summary>Starts a daemon over the existing roots.</summary>
    /// <param name="wrap">Wraps the services that containers depend on.</param>
    internal async Task StartDaemonAsync(Func<ContainerServices, ContainerServices>? wrap = null) => host = await WorkerHost.StartAsync(
        Configure(new WorkerHostOptions
        {
            EngineVersion = "test",
            Wrap = wrap ?? (services => services),
            DataRoot = DataRoot,
            ExecRoot = ExecRoot,
            HostNetnsPath = Netns,
            ShimCommand = ["/usr/bin/nsenter", $"--net={Netns}", Path.Combine(AppContext.BaseDirectory, "orch")],
        }),
        new LoggerFactory([new RecordingLogProvider(output)]), Soon);

    /// <summary>Lets the daemon go and leaves everything else as it is.</summary>
    internal async Task StopDaemonAsync()
    {
        if (host is not { } running)
            return;
        host = null;
        await running.DisposeAsync().AsTask().WaitAsync(TestTimeout.Default);
        running.Images.Dispose();
    }

    /// <summary>Forgets the daemon as it stands, in the middle of whatever it does: for the world it is killed.</summary>
    /// <param name="frozen">What it does at the containers waits for ever; the rest of it is stopped.</param>
    internal async Task AbandonDaemonAsync(Task frozen)
    {
        await frozen.WaitAsync(TestTimeout.Default);
        var running = Host;
        host = null;
        await running.AbandonAsync().AsTask().WaitAsync(TestTimeout.Default);
        running.Images.Dispose();
    }

    internal static ContainerCreateRequest Script(string script, HostConfig? config = null) =>
        new() { Image = Image, Cmd = ["sh", "-c", script], HostConfig = config };

    /// <summary>Creates and starts; the id.</summary>
    internal async Task<string> RunAsync(ContainerCreateRequest request)
    {
        var created = await Containers.CreateAsync(request, null, Soon);
        await Containers.StartAsync(created.Id, Soon);
        return created.Id;
    }

    internal async Task<ContainerStateReply> EndAsync(string id)
    {
        await Containers.WaitAsync(id, WaitCondition.NotRunning, Soon);
        return Containers.Inspect(id).State;
    }

    internal Task<ContainerInspect> UntilAsync(string id, string what, Func<ContainerInspect, bool> holds) =>
        Shell.EventuallyAsync(what, () => Task.FromResult(Containers.Inspect(id)), holds, TestTimeout.Default);

    /// <summary>The container's output on one stream: between the two there is no order.</summary>
    internal async Task<string> OutputAsync(string id, string stream = "stdout")
    {
        var text = new StringBuilder();
        await foreach (var record in Containers.ReadLogsAsync(
            id, new LogQuery { Stdout = stream == "stdout", Stderr = stream == "stderr" }, Soon))
            text.Append(Encoding.UTF8.GetString(record.Line.Span));
        return text.ToString();
    }

    internal Task UntilOutputAsync(string id, string text) =>
        Shell.EventuallyAsync($"'{text}' in the log", () => OutputAsync(id), o => o.Contains(text, StringComparison.Ordinal), TestTimeout.Default);

    /// <summary>Runs a program of the machine where the host's links and rules are.</summary>
    internal async Task<string> InsideAsync(params string[] command) =>
        (await Shell.RunAsync("nsenter", [$"--net={Netns}", .. command], limit: TestTimeout.Default)).Succeeded().Output;

    internal Task<string> FetchAsync(int port) => Shell.EventuallyAsync(
        $"an answer on port {port}",
        async () => (await Shell.RunAsync(
            "nsenter", [$"--net={Netns}", "curl", "-sS", "--max-time", "60", $"http://127.0.0.1:{port}/"], limit: TestTimeout.Default)).Output,
        page => page.Length > 0, TestTimeout.Default);

    /// <summary>Waits for the shim, because the daemon may still be replacing one that was killed.</summary>
    internal async Task<int> ShimPidAsync() => (await Shell.EventuallyAsync(
        "a shim", () => PidsAsync($"shim --exec-root {ExecRoot}"), pids => pids.Length > 0)) switch
    {
        [var pid] => pid,
        var others => throw new InvalidOperationException($"{others.Length} shims run"),
    };

    /// <summary>Ends a process of ours as a crash would.</summary>
    internal static async Task KillAsync(int pid)
    {
        (await Shell.RunAsync("kill", ["-KILL", pid.ToString(CultureInfo.InvariantCulture)])).Succeeded();
        await Shell.EventuallyAsync($"the end of process {pid}", () => Task.FromResult(IsAlive(pid)), alive => !alive, TestTimeout.Default);
    }

    /// <summary>Whether a process exists and is no zombie.</summary>
    internal static bool IsAlive(int pid)
    {
        try
        {
            var stat = File.ReadAllText($"/proc/{pid}/stat");
            return stat[stat.LastIndexOf(')') + 2] is not ('Z' or 'X');
        }
        catch (IOException)
        {
            return false;
        }
    }

    internal async Task<IReadOnlyList<string>> TeardownAsync() =>
        await HostTeardown.RunAsync(DataRoot, ExecRoot, NullLoggerFactory.Instance, Soon, Netns).WaitAsync(TestTimeout.Default);

    /// <summary>Lists this host's resources on the machine, except files.</summary>
    internal async Task<ImmutableArray<string>> TracesAsync()
    {
        var links = (await InsideAsync("ip", "-o", "link")).Split('\n', StringSplitOptions.RemoveEmptyEntries)
            .Where(l => !l.Contains(": lo:", StringComparison.Ordinal));
        var rules = StockNetwork.OrchRules(await InsideAsync("nft", "list", "ruleset"));
        var mounts = (await File.ReadAllLinesAsync("/proc/self/mountinfo")).Where(l => l.Contains(Root, StringComparison.Ordinal));
        var processes = (await PidsAsync(Root)).Select(p => $"process {p}");
        return [.. links, .. rules, .. mounts, .. processes, .. Groups()];
    }

    /// <summary>Cgroups of this host in every hierarchy.</summary>
    internal ImmutableArray<string> Groups()
    {
        var group = $"orch-{InstanceId.FromDataRoot(DataRoot)}";
        return [.. Directory.EnumerateDirectories("/sys/fs/cgroup").Prepend("/sys/fs/cgroup").Select(h => $"{h}/{group}")
            .Where(Directory.Exists)];
    }

    public void Report(ProgressMessage value)
    {
        lock (output)
            output.Append(value.Stream);
    }

    public async ValueTask DisposeAsync()
    {
        try
        {
            await StopDaemonAsync();
        }
        finally
        {
            await TakeAwayAsync();
        }
    }

    private async Task TakeAwayAsync()
    {
        try
        {
            await TeardownAsync();
        }
        finally
        {
            await Shell.RunAsync("ip", ["netns", "del", name]);
            if (Directory.Exists(Root))
                Directory.Delete(Root, recursive: true);
        }
    }

    private static async Task<int[]> PidsAsync(string words)
    {
        var ran = await Shell.RunAsync("pgrep", ["-f", "--", words]);
        int[] found = [.. ran.Output.Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(int.Parse)];
        return [.. found.Where(IsAlive)];
    }

    private sealed class RecordingLogProvider(StringBuilder lines) : ILoggerProvider, ILogger
    {
        public ILogger CreateLogger(string categoryName) => this;

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => logLevel >= LogLevel.Warning;

        public void Log<TState>(
            LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
        {
            if (!IsEnabled(logLevel))
                return;
            lock (lines)
                lines.AppendLine(CultureInfo.InvariantCulture, $"{logLevel}: {formatter(state, exception)} {exception}");
        }

        public void Dispose()
        {
        }
    }
}
