using System.Collections.Immutable;
using System.Text.RegularExpressions;
using Orchestrator.Manager.State.Tables;

namespace Orchestrator.Tests.Unit.Architecture;

/// <summary>ARCHITECTURE.md, "Allowed dependencies", checked against the compiled assemblies.</summary>
public sealed partial class LayeringTests
{
    private static readonly ImmutableArray<Mention> Manager =
        [.. CompiledReferences.Load("Orchestrator.Manager").Select(m => m with { From = InLayer(m.From), To = InLayer(m.To) })];

    private static readonly ImmutableArray<Mention> Worker =
    [
        .. new[] { "", ".Agent", ".Engine", ".Images", ".Network", ".Volumes" }
            .SelectMany(project => CompiledReferences.Load($"Orchestrator.Worker{project}")),
    ];

    private static readonly ImmutableArray<Mention> Shared =
        [.. CompiledReferences.Load("Orchestrator.Shared").Select(m => m with { From = InRules(m.From), To = InRules(m.To) })];

    private static readonly ImmutableArray<Mention> Runtime = CompiledReferences.Load("Orchestrator.Runtime");
    private static readonly ImmutableArray<Mention> Shim = CompiledReferences.Load("Orchestrator.Shim");
    private static readonly ImmutableArray<Mention> Daemon = CompiledReferences.Load("Orchestrator.Daemon");
    private static readonly ImmutableArray<Mention> Lab = CompiledReferences.Load("Orchestrator.Lab");
    private static readonly ImmutableArray<Mention> Files = CompiledReferences.Load("Orchestrator.Files");
    private static readonly ImmutableArray<Mention> Dashboard = CompiledReferences.Load("Orchestrator.Dashboard");
    private static readonly ImmutableArray<Mention> Proxy = CompiledReferences.Load("Orchestrator.Proxy");
    private static readonly ImmutableArray<Mention> Cli = CompiledReferences.Load("Orchestrator.Cli");
    private static readonly ImmutableArray<Mention> Server = CompiledReferences.Load("orch");

    private static IEnumerable<Mention> BesideLinux =>
        [.. Manager, .. Worker, .. Shared, .. Runtime, .. Shim, .. Daemon, .. Lab, .. Files, .. Dashboard, .. Proxy, .. Cli, .. Server];

    /// <summary>The borders between the worker's projects are in <see cref="DependencyTests"/>. These lie inside one project.</summary>
    [Theory]
    [InlineData("Images.Build", "Images")]
    [InlineData("Images.BuildKit", "Images", "Images.Build")]
    [InlineData("Images.ClusterRegistry", "Images")]
    [InlineData("Volumes.Csi", "Volumes")]
    [InlineData("Engine.Api", "Agent", "Engine")]
    public void A_worker_module_is_unknown_to(string module, params string[] others)
    {
        string[] users = ["Images.Build", "Images.BuildKit", "Images.ClusterRegistry", "Volumes.Csi", "Engine.Api"];
        var lower = others.Select(other => $"Orchestrator.Worker.{other}").ToList();
        var exempt = users.Except(others).Select(user => $"Orchestrator.Worker.{user}").ToList();
        var uses = Worker.Where(m => m.RefersTo($"Orchestrator.Worker.{module}")).ToList();
        Assert.NotEmpty(uses);
        Assert.Empty(uses.Where(m => lower.Any(m.In) && !exempt.Any(m.In)).Select(m => $"{m.From} -> {m.To}").Distinct());
    }

    /// <summary>
    /// In this order, so there are no cycles. Only the model's list of JSON types also names the messages between nodes.
    /// </summary>
    [Theory]
    [InlineData("Orchestrator.Shared.Metrics")]
    [InlineData("Orchestrator.Shared.Streams")]
    [InlineData("Orchestrator.Shared.Model", "Orchestrator.Shared.Streams")]
    [InlineData("Orchestrator.Shared.Rules", "Orchestrator.Shared.Model")]
    [InlineData("Orchestrator.Shared.Hosting", "Orchestrator.Shared.Model", "Orchestrator.Shared.Rules")]
    [InlineData("Orchestrator.Shared.Security", "Orchestrator.Shared.Hosting", "Orchestrator.Shared.Model", "Orchestrator.Shared.Streams")]
    [InlineData("Orchestrator.Shared.Http", "Orchestrator.Shared.Hosting", "Orchestrator.Shared.Metrics", "Orchestrator.Shared.Model",
        "Orchestrator.Shared.Rules", "Orchestrator.Shared.Security", "Orchestrator.Shared.Streams")]
    [InlineData("Orchestrator.Shared.Rpc", "Orchestrator.Shared.Http", "Orchestrator.Shared.Model", "Orchestrator.Shared.Security",
        "Orchestrator.Shared.Streams")]
    [InlineData("Orchestrator.Shared.Protocol", "Orchestrator.Shared.Hosting", "Orchestrator.Shared.Model", "Orchestrator.Shared.Rpc",
        "Orchestrator.Shared.Rules", "Orchestrator.Shared.Security")]
    public void A_shared_module_depends_only_on(string module, params string[] known) =>
        Knows([.. Shared.Where(m => !m.From.StartsWith("Orchestrator.Shared.Model.Json.ModelJson", StringComparison.Ordinal))],
            "Orchestrator.Shared", module, known);

    [Theory]
    [InlineData("Orchestrator.Manager.Raft")]
    [InlineData("Orchestrator.Manager.State", "Orchestrator.Manager.Raft")]
    [InlineData("Orchestrator.Manager.Orchestration", "Orchestrator.Manager.State")]
    [InlineData("Orchestrator.Manager.Allocation", "Orchestrator.Manager.State")]
    [InlineData("Orchestrator.Manager.Scheduling", "Orchestrator.Manager.State")]
    [InlineData("Orchestrator.Manager.Volumes", "Orchestrator.Manager.State", "Orchestrator.Manager.Scheduling")]
    [InlineData("Orchestrator.Manager.Rebalancing", "Orchestrator.Manager.State", "Orchestrator.Manager.Scheduling",
        "Orchestrator.Manager.Orchestration")]
    [InlineData("Orchestrator.Manager.Deploys", "Orchestrator.Manager.State", "Orchestrator.Manager.Orchestration",
        "Orchestrator.Manager.Problems")]
    [InlineData("Orchestrator.Manager.WhatIf", "Orchestrator.Manager.State", "Orchestrator.Manager.Leadership",
        "Orchestrator.Manager.Orchestration")]
    [InlineData("Orchestrator.Manager.Encryption", "Orchestrator.Manager.State")]
    [InlineData("Orchestrator.Manager.Images", "Orchestrator.Manager.State")]
    [InlineData("Orchestrator.Manager.Csi", "Orchestrator.Manager.State")]
    [InlineData("Orchestrator.Manager.DnsRecords", "Orchestrator.Manager.State")]
    [InlineData("Orchestrator.Manager.Acme", "Orchestrator.Manager.State", "Orchestrator.Manager.DnsRecords")]
    [InlineData("Orchestrator.Manager.Dispatch", "Orchestrator.Manager.State", "Orchestrator.Manager.Acme")]
    [InlineData("Orchestrator.Manager.Api", "Orchestrator.Manager.State", "Orchestrator.Manager.Acme", "Orchestrator.Manager.Webhooks",
        "Orchestrator.Manager.Rebalancing", "Orchestrator.Manager.WhatIf", "Orchestrator.Manager.Problems",
        "Orchestrator.Manager.Deploys.Changes", "Orchestrator.Manager.DnsRecords")]
    [InlineData("Orchestrator.Manager.Problems", "Orchestrator.Manager.State", "Orchestrator.Manager.Acme")]
    [InlineData("Orchestrator.Manager.Registry", "Orchestrator.Manager.State")]
    [InlineData("Orchestrator.Manager.Roles", "Orchestrator.Manager.State")]
    [InlineData("Orchestrator.Manager.Webhooks", "Orchestrator.Manager.State")]
    [InlineData(
        "Orchestrator.Manager.Alerts", "Orchestrator.Manager.State", "Orchestrator.Manager.Problems", "Orchestrator.Manager.Webhooks")]
    [InlineData("Orchestrator.Manager.Gossip", "Orchestrator.Manager.State")]
    public void A_manager_module_depends_only_on(string module, params string[] known) =>
        Knows(Manager, "Orchestrator.Manager", module, known);

    /// <summary>The module's own files come before its folders. A folder includes those below it.</summary>
    [Theory]
    [InlineData("Orchestrator.Daemon",
        "Roots Settings Identity Discovery Joining ApiForwarding Volumes Routes Floating Roles Registry Users Backups Builds "
        + "Takeover Membership "
        + "Api Disks Conditions Metrics Tracing Usage Diagnosis Offline Host")]
    [InlineData("Orchestrator.Worker.Network",
        "Plan Overlay State Access Firewalls WireGuard Bridge FastPath Kernel Macvlan Ports Services Resets Setup Drivers Sandboxes "
        + "Reconciliation Tracing Host")]
    public void A_folder_depends_only_on_earlier_ones(string module, string folders)
    {
        string[] order = ["", .. folders.Split(' ')];
        var inner = Daemon.Concat(Worker).Where(m => m.In(module) && m.RefersTo(module)).ToList();
        Assert.Equal(order.Order(), inner.SelectMany(m => new[] { Folder(m.From), Folder(m.To) }).Distinct().Order());
        Assert.Equal("", string.Join('\n',
            inner.Where(m => order.IndexOf(Folder(m.To)) > order.IndexOf(Folder(m.From))).Select(m => $"{m.From} -> {m.To}")));

        string Folder(string name) => name.Split("::")[0][(module.Length + 1)..].Split('.') is [var folder, _, ..] ? folder : "";
    }

    [Fact]
    public void Raft_core_knows_nobody_and_touches_no_clock_disk_socket_or_logger()
    {
        string[] forbidden =
        [
            "Orchestrator.Shared", "Orchestrator.Manager.State", "Orchestrator.Manager.Raft.Node", "Orchestrator.Manager.Raft.Storage",
            "Orchestrator.Manager.Raft.Transport", "System.Threading.Tasks", "System.IO", "System.Net", "Microsoft.Extensions",
        ];
        var core = Manager.Where(m => m.In("Orchestrator.Manager.Raft.Core")).ToArray();
        Assert.NotEmpty(core);
        Assert.DoesNotContain(core, m => forbidden.Any(m.RefersTo));
        Assert.DoesNotContain(
            core, m => m.To is "System.TimeProvider" or "System.Random" or "System.Security.Cryptography.RandomNumberGenerator");
    }

    [Fact]
    public void The_server_program_starts_daemon_and_shim_by_their_entries()
    {
        string[] entries =
        [
            "Orchestrator.Daemon.Host.DaemonHost", "Orchestrator.Daemon.DaemonException",
            "Orchestrator.Daemon.Settings", "Orchestrator.Daemon.Offline", "Orchestrator.Daemon.Diagnosis",
            "Orchestrator.Daemon.Roots.InstanceRoots", "Orchestrator.Shim.ShimHost", "Orchestrator.Shim.RuntimeHost",
            "Orchestrator.Daemon.ShareRelay",
        ];
        Assert.Empty(Server
            .Where(m => (m.RefersTo("Orchestrator.Daemon") || m.RefersTo("Orchestrator.Shim"))
                && !entries.Any(entry => m.To.Split("::")[0] == entry || m.RefersTo(entry)))
            .Select(m => $"{m.From} -> {m.To}").Distinct());
    }

    [Fact]
    public void Plans_are_values_to_values()
    {
        string[] forbidden = ["System.Threading", "System.IO", "System.Net.Sockets", "Microsoft.Extensions.Logging", "Orchestrator.Linux"];
        var plans = BesideLinux.Where(m => IsPlan(m.From)).ToArray();
        Assert.NotEmpty(plans);
        // String hashing, interpolation and exceptions live in System.IO and System.Threading here and there: only what can act is named.
        Assert.Equal("", string.Join("\n", plans.Where(m => forbidden.Any(m.RefersTo) && CanAct(m.To)).Select(m => $"{m.From} -> {m.To}")));
        Assert.Empty(plans.Where(m => m.To is "System.TimeProvider").Select(m => m.From));
    }

    [Theory]
    [InlineData("Leadership")]
    [InlineData("Orchestration")]
    [InlineData("Allocation")]
    [InlineData("Scheduling")]
    [InlineData("Rebalancing")]
    [InlineData("Deploys")]
    [InlineData("Volumes")]
    [InlineData("Deploys/State")]
    [InlineData("Volumes/State")]
    [InlineData("Volumes/Leadership")]
    [InlineData("Volumes/Scheduling")]
    [InlineData("Volumes/Csi")]
    [InlineData("Standbys")]
    [InlineData("Standbys/State")]
    [InlineData("Moves")]
    [InlineData("Backups")]
    [InlineData("SharedFolders")]
    [InlineData("Disks")]
    [InlineData("Oidc/State")]
    [InlineData("Preemption/Scheduling")]
    [InlineData("Preemption/State")]
    [InlineData("Previews")]
    [InlineData("ProjectFiles/State")]
    [InlineData("Images")]
    [InlineData("State/Apply")]
    public void No_plan_and_no_step_of_Apply_passes_over_all_tasks(string folder) => Assert.DoesNotContain(
        Directory.GetFiles(Checkout.At($"src/Manager/{folder}")),
        file => File.ReadAllText(file).Contains($".{nameof(TaskTable.Scan)}(", StringComparison.Ordinal));

    [Fact]
    public void Native_imports_stand_in_the_Linux_project_only() =>
        Assert.Empty(BesideLinux.Where(m => m.To == "(native import)").Select(m => m.From).Distinct());

    [Theory]
    [InlineData("System.Threading.Tasks.Task::Run")]
    [InlineData("System.Threading.Tasks.Task::ConfigureAwait(bool)")]
    [InlineData("System.Threading.Tasks.Task`1::ConfigureAwait(bool)")]
    [InlineData("System.Threading.Tasks.ValueTask::ConfigureAwait(bool)")]
    public void Loops_that_a_seed_replays_never_leave_their_context(string member) =>
        Assert.Empty(Manager.Concat(Worker.Where(m => m.In("Orchestrator.Worker.Agent"))).Where(m => m.To == member).Select(m => m.From));

    /// <summary>
    /// The directory <c>SUBJECT/LAYER</c> is a part of the layer. A subject's own files are the leader's plans for volumes or for deploys.
    /// </summary>
    private static string InLayer(string name)
    {
        if (SubjectLayer().Match(name) is not { Success: true, Groups: var found, Length: var length })
            return name;
        var layer = (found["layer"].Value, found["subject"].Value) switch
        {
            ("Changes" or "Resolution", _) => "Deploys.Changes",
            ("", "Deploys" or "Previews" or "ProjectFiles") => "Deploys",
            ("", _) => "Volumes",
            var (named, _) => named,
        };
        return $"Orchestrator.Manager.{layer}.{name[length..]}";
    }

    /// <summary>The decisions beside the model may use each other.</summary>
    private static string InRules(string name) => RuleFolder().Replace(name, "Orchestrator.Shared.Rules.");

    [GeneratedRegex(
        @"^Orchestrator\.Manager\.(?<subject>Access|Backups|Deploys|Disks|Moves|Oidc|Preemption|Previews|ProjectFiles|Routes"
        + @"|SharedFolders|Standbys|Users|Volumes)\."
        + @"((?<layer>Acme|Api|Changes|Csi|Dispatch|DnsRecords|Leadership|Orchestration|Problems|Resolution|Scheduling|State)\.)?",
        RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture)]
    private static partial Regex SubjectLayer();

    [GeneratedRegex(
        @"^Orchestrator\.Shared\.(Backups|Changes|Compose|Masking|Networking|Previews|ProjectFiles|Routes|Scheduling|Settings"
        + @"|SharedFolders|Standbys|Templates|Validation|Verdicts|Volumes)\.",
        RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture)]
    private static partial Regex RuleFolder();

    private static bool IsPlan(string type) =>
        type.Contains(".Plan.", StringComparison.Ordinal) || type.Split('`')[0].EndsWith("Plan", StringComparison.Ordinal);

    private static bool CanAct(string name) =>
        !name.StartsWith("System.IO.Path", StringComparison.Ordinal) && !name.StartsWith("System.IO.IOException", StringComparison.Ordinal)
        && !name.StartsWith("System.IO.InvalidDataException", StringComparison.Ordinal)
        && !name.StartsWith("System.Net.Sockets.AddressFamily", StringComparison.Ordinal)
        && name.Split("::")[0] is not ("Orchestrator.Linux.Netlink.LinkInfo" or "Orchestrator.Linux.Netlink.AddressInfo") // plain records
        && !name.StartsWith("System.Threading.Interlocked", StringComparison.Ordinal);

    private static void Knows(ImmutableArray<Mention> mentions, string project, string module, string[] known)
    {
        Assert.Contains(mentions, m => m.In(module));
        Assert.Empty(mentions
            .Where(m => m.In(module) && m.RefersTo(project) && !m.RefersTo(module) && !known.Any(m.RefersTo))
            .Select(m => $"{m.From} -> {m.To}").Distinct().Order());
    }
}
