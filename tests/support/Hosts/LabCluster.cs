using System.Collections.Immutable;
using System.Globalization;
using System.Text.Json;
using Orchestrator.Lab;
using Orchestrator.Server.Lab;

namespace Orchestrator.Tests.Support;

/// <summary>
/// Several hosts on this machine, by the code of <c>orch lab</c>, joined to one cluster by default: host1, host2, … What starts
/// processes runs the built binary; cuts and power cuts happen in this process, so that what follows can be timed from their return.
/// </summary>
internal sealed class LabCluster : IAsyncDisposable
{
    private const string Roots = "orch-labs-";
    private static readonly Lazy<Task> Swept = new(SweepAsync);
    private static int s_labs;

    private readonly LabPaths paths;
    private readonly Orchestrator.Cli.Commands.Shell shell = Orchestrator.Server.HostCommands.CreateShell();
    private readonly UnhandledExceptions exceptions = new();
    private readonly IDisposable admission;

    private LabCluster(LabPaths paths, IDisposable admission, string program)
    {
        this.paths = paths;
        this.admission = admission;
        Program = program;
    }

    /// <summary>The binary that runs the lab's commands, and therefore its daemons.</summary>
    internal string Program { get; }

    /// <summary>The parent of the lab's directory; tests may put files there.</summary>
    internal string Root => paths.Root;

    internal string Name => paths.Name;

    /// <summary>The lab's file as it stands.</summary>
    internal LabState State => LabFile.Read(paths) ?? throw new InvalidOperationException("the lab is gone");

    internal IReadOnlyList<string> Hosts => [.. State.Hosts.Select(h => h.Name)];

    internal string Folder => paths.Folder;

    /// <summary>Of all hosts, below every hierarchy.</summary>
    internal string Cgroup => paths.Cgroup;

    /// <summary>Raises hosts and waits until they are one cluster (<c>--apart</c> among the flags: until their daemons answer).</summary>
    internal static Task<LabCluster> UpAsync(int hosts, params string[] flags) => UpAsync(OrchBinary.Path, hosts, flags);

    internal static async Task<LabCluster> UpAsync(string program, int hosts, params string[] flags)
    {
        var lab = await PlanAsync(hosts: hosts, program: program);
        try
        {
            (await lab.LabAsync("up", [$"{hosts}", .. flags])).Succeeded();
            return lab;
        }
        catch
        {
            await lab.DisposeAsync();
            throw;
        }
    }

    /// <summary>A lab that is not up yet.</summary>
    /// <param name="beside">A lab whose root it shares; null: a root of its own, because <c>lab down</c> deletes an empty one.</param>
    /// <param name="hosts">The number for which <see cref="LabBudget"/> admits it.</param>
    internal static async Task<LabCluster> PlanAsync(LabCluster? beside = null, int hosts = 3, string? program = null)
    {
        Assert.SkipWhen(OrchHost.SkipReason is not null, OrchHost.SkipReason ?? "");
        await Swept.Value;
        var id = string.Create(CultureInfo.InvariantCulture, $"{Environment.ProcessId}x{Interlocked.Increment(ref s_labs)}");
        var own = new LabPaths(beside?.Root ?? Path.Combine(Path.GetTempPath(), Roots + id), $"t{id}");
        return new(own, await LabBudget.Machine.AdmitAsync(hosts), program ?? OrchBinary.Path);
    }

    /// <summary>Runs <c>orch lab VERB</c> on this lab.</summary>
    internal Task<ShellResult> LabAsync(string verb, params string[] arguments)
    {
        if (verb is "stop" or "shutdown" or "down")
            ReadLogs();
        return Shell.RunAsync(Program, Words(verb, arguments), environment: Plain);
    }

    /// <summary>The command line of <c>orch lab VERB</c> on this lab, the program first.</summary>
    internal string[] Command(string verb, params string[] arguments) => [Program, .. Words(verb, arguments)];

    /// <summary>Runs the command line against a host's daemon, from the machine.</summary>
    internal Task<ShellResult> OrchAsync(string host, params string[] arguments) =>
        Shell.RunAsync(
            OrchBinary.Choose(arguments), arguments,
            environment: new Dictionary<string, string>(Plain) { ["ORCH_HOST"] = $"unix://{Socket(host)}" });

    /// <summary>
    /// Runs a program in a host; <c>orch</c> and <c>busybox</c> are on its path. The host <c>switch</c> is outside of the cluster.
    /// </summary>
    internal Task<ShellResult> InsideAsync(string host, params string[] command) => LabAsync("exec", [host, "--", .. command]);

    internal string Socket(string host) => paths.Socket(host);

    internal string Address(string host) => State.Host(host).Address;

    internal string DaemonLog(string host) => File.Exists(paths.Log(host)) ? File.ReadAllText(paths.Log(host)) : "";

    /// <summary>The process of the host's daemon, as this machine numbers it.</summary>
    internal int DaemonPid(string host) => State.Host(host).Daemon?.Pid ?? throw new InvalidOperationException($"{host} has no daemon");

    /// <summary>The host reaches nobody, or not the named ones; from the moment this returns.</summary>
    internal Task CutAsync(string host, params string[] from) => ChangeAsync((controller, state) => controller.CutAsync(from.Length == 0
        ? LabCutPlan.Add(state.Cuts, new LabCut(host, null))
        : from.Aggregate(state.Cuts, (all, other) => LabCutPlan.Add(all, new LabCut(host, other)))));

    internal Task HealAsync(string? host = null) =>
        ChangeAsync((controller, state) => controller.CutAsync(LabCutPlan.Heal(state.Cuts, host)));

    /// <summary>Ends all processes of the hosts at once; their disks stay.</summary>
    internal Task PowerOffAsync(params string[] hosts)
    {
        ReadLogs();
        return ChangeAsync((controller, _) =>
            Task.WhenAll(hosts.Select(h => controller.PowerOffAsync(h, TestContext.Current.CancellationToken)).ToList()));
    }

    /// <summary>The hosts hand their tasks and volumes over, all at once, and are then powered off.</summary>
    internal async Task ShutDownAsync(params string[] hosts) => (await LabAsync("shutdown", hosts)).Succeeded();

    internal async Task PowerOnAsync(params string[] hosts) => (await LabAsync("start", hosts)).Succeeded();

    /// <summary>Daemons end by SIGKILL, all before the first is started again; containers go on.</summary>
    internal async Task CrashDaemonsAsync(params string[] hosts) => (await LabAsync("restart", ["--kill", .. hosts])).Succeeded();

    /// <summary>Daemons are asked to end and started again, one after the other.</summary>
    internal async Task RestartDaemonsAsync(params string[] hosts) => (await LabAsync("restart", hosts)).Succeeded();

    /// <summary>The daemon ends by SIGKILL and stays away until <see cref="StartDaemonsAsync"/>.</summary>
    internal Task KillDaemonAsync(string host) =>
        ChangeAsync((controller, _) => controller.StopDaemonAsync(host, 9, TestContext.Current.CancellationToken));

    internal async Task StartDaemonsAsync(params string[] hosts) => (await LabAsync("restart", hosts)).Succeeded();

    /// <summary>An Engine API response of a host as JSON.</summary>
    internal async Task<JsonElement> GetAsync(string host, string path)
    {
        var ran = (await Shell.RunAsync("curl", ["-sS", "--max-time", "60", "--unix-socket", Socket(host), $"http://orch{path}"]))
            .Succeeded();
        using var json = JsonDocument.Parse(ran.Output);
        return json.RootElement.Clone();
    }

    /// <summary>The host whose manager leads as the given one sees it; null: it knows none.</summary>
    internal async Task<string?> LeaderAsync(string asked)
    {
        var nodes = await GetAsync(asked, "/nodes");
        return nodes.ValueKind != JsonValueKind.Array ? null : nodes.EnumerateArray()
            .Where(n => n.TryGetProperty("ManagerStatus", out var m) && m.TryGetProperty("Leader", out var leads) && leads.GetBoolean())
            .Select(n => n.GetProperty("Description").GetProperty("Hostname").GetString()).FirstOrDefault();
    }

    public async ValueTask DisposeAsync()
    {
        using (admission)
        {
            PrintLogs();
            var down = await LabAsync("down");
            down.Succeeded();
            DeleteIfUnused(paths.Root);
        }

        // A released program's faults cannot be mended any more.
        if (Program == OrchBinary.Path)
            exceptions.AssertNone();
    }

    /// <summary>A proxy's log is in its host's memory, so it has to be read before the power is cut.</summary>
    private void ReadLogs()
    {
        foreach (var host in HostsIfReadable())
        {
            exceptions.Read($"{host.Name}'s daemon", paths.Log(host.Name));
            if (host.Holder is { Process.IsAlive: true } holder)
                exceptions.Read($"{host.Name}'s proxy", $"/proc/{holder.Process.Pid}/root/run/orch/proxy.log");
        }
    }

    private ImmutableArray<LabHostState> HostsIfReadable()
    {
        try
        {
            return LabFile.Read(paths)?.Hosts ?? [];
        }
        catch (Orchestrator.Cli.Commands.CommandException)
        {
            return []; // a test has damaged the lab's file
        }
    }

    /// <summary>Prints the last log lines of daemons and shims; shown with a test that fails.</summary>
    private void PrintLogs()
    {
        if (TestContext.Current.TestOutputHelper is not { } output || LabFile.Read(paths) is not { } state)
            return;
        foreach (var host in state.Hosts)
        {
            var shim = $"/proc/{host.Holder?.Process.Pid}/root/run/orch/shim.log";
            output.WriteLine($"{host.Name}'s daemon:\n{Tail(DaemonLog(host.Name))}\n{host.Name}'s shim:\n{(File.Exists(shim) ? Tail(File.ReadAllText(shim)) : "no log")}");
        }

        static string Tail(string log) => string.Join('\n', log.Split('\n').TakeLast(60));
    }

    private async Task ChangeAsync(Func<LabController, LabState, Task> act)
    {
        using var file = await LabFile.OpenAsync(paths, TimeProvider.System, TestContext.Current.CancellationToken);
        await act(new LabController(file, paths, shell), file.Current ?? throw new InvalidOperationException("the lab is gone"));
    }

    private ImmutableArray<string> Words(string verb, string[] arguments) =>
        ["lab", verb, "--root", paths.Root, "--name", paths.Name, .. arguments];

    private static Dictionary<string, string> Plain => new() { ["NO_COLOR"] = "1" };

    /// <summary>Removes the leftovers of test runs that were killed.</summary>
    private static async Task SweepAsync()
    {
        foreach (var root in Directory.EnumerateDirectories(Path.GetTempPath(), Roots + "*"))
        {
            if (!int.TryParse(Path.GetFileName(root)[Roots.Length..].Split('x')[0], CultureInfo.InvariantCulture, out var pid)
                || Directory.Exists($"/proc/{pid}"))
                continue;
            foreach (var left in LabsIn(root))
                (await Shell.RunAsync(OrchBinary.Path, ["lab", "down", "--root", root, "--name", left])).Succeeded();
            DeleteIfUnused(root);
        }
    }

    /// <summary>The files that tests have put into a root go with its last lab.</summary>
    private static void DeleteIfUnused(string root)
    {
        if (Directory.Exists(root) && LabsIn(root).Count == 0)
            Directory.Delete(root, recursive: true);
    }

    private static List<string> LabsIn(string root) =>
    [
        .. new DirectoryInfo(root).EnumerateDirectories()
            .Where(d => File.Exists($"{d.FullName}/lab.json") || Directory.Exists($"{d.FullName}/hosts")).Select(d => d.Name),
    ];
}
