using Orchestrator.Manager.Deploys.State;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Problems;
using Orchestrator.Shared.Model.Volumes;
using static Orchestrator.Shared.Model.Problems.ProblemTypes;

namespace Orchestrator.Tests.Unit.Manager.Problems;

/// <summary>A fault in a cluster of three nodes.</summary>
/// <param name="Problems">The problems that it causes and that have no other as their cause, as <c>CODE SUBJECT</c>.</param>
/// <param name="Verdict">The problem that fails the last change of the service <c>web</c>; null if none does.</param>
/// <param name="Begin">Causes it, and returns its repair.</param>
internal sealed record Fault(string[] Problems, ProblemType? Verdict, Func<ProblemScene, Action> Begin);

/// <summary>Faults of different kinds, by name.</summary>
internal static class Faults
{
    private static readonly ServiceId Web = new("web");
    private static readonly PortConfig Port = new() { TargetPort = 80, PublishedPort = 8080, PublishMode = "ingress", Protocol = "tcp" };

    internal static Dictionary<string, Fault> All { get; } = new()
    {
        ["a crash loop"] = OfTasks(TaskExited, TaskState.Failed, "task: non-zero exit (1)"),
        ["too little memory"] = OfTasks(TaskOutOfMemory, TaskState.Failed, "killed"),
        ["an eviction from a node that has recovered"] = OfTasks(TaskNodeOutOfMemory, TaskState.Failed, "killed"),
        ["a node that is short of memory"] = new(["MemoryPressure host-1"], TaskNodeOutOfMemory, scene =>
        {
            scene.Register(1, new NodeCondition { Type = ConditionTypes.MemoryPressure, Message = "the node ran out of memory" });
            var (spec, placement) = (Scene.Spec("web"), new Placement { Constraints = ["node.hostname==host-1"] });
            scene.Create(spec with { TaskTemplate = spec.TaskTemplate with { Placement = placement } });
            scene.RunFor(200, scene.Failing(_ => true, "killed", TaskNodeOutOfMemory));
            return () =>
            {
                scene.Register(1);
                scene.Update(Web, old => Scene.WithImage(old, "web:2"));
            };
        }),
        ["a failing health check"] = OfTasks(TaskUnhealthy, TaskState.Failed, "no response"),
        ["a slow start"] = OfTasks(
            TaskNeverHealthy, new() { State = TaskState.Starting, Err = "migrating", Cause = TaskNeverHealthy.Code }, seconds: 400),
        ["a program that never listens"] = OfTasks(TaskNeverListens, TaskState.Starting, "the program has not listened"),
        ["a missing image"] = OfTasks(TaskImageMissing, TaskState.Preparing, "denied"),
        ["a rejected task"] = OfTasks(TaskRejected, TaskState.Rejected, "no such directory"),
        ["a failing readiness check"] = OfTasks(TaskNotReady, new() { State = TaskState.Starting, NotReady = true, Err = "no quorum" }),
        ["a container that stays stopped"] = OfTasks(
            TaskStopped, new() { State = TaskState.Running, NotReady = true, Err = "stopped", Cause = TaskStopped.Code }),
        ["a wrong port"] = OfTasks(
            TaskWrongPort,
            new() { State = TaskState.Running, PortMismatch = new() { Closed = ["80/tcp"], Open = ["81/tcp"], IsTotal = true } }),
        ["a crash on a released node"] = OfTasks(
            TaskOutOfMemory, new() { State = TaskState.Failed, Err = "task: non-zero exit (137): out of memory, the limit was reached" }),
        ["an unmet constraint"] = Unplaced(TaskConstraintsUnmet, new() { Placement = new() { Constraints = ["node.labels.a==b"] } }),
        ["too large a reservation"] =
            Unplaced(TaskLacksResources, new() { Resources = new() { Reservations = new() { MemoryBytes = 1L << 40 } } }),
        ["two causes in one service"] = new(["TaskExited web", "TaskOutOfMemory web"], TaskExited, scene =>
        {
            scene.Create(Scene.Spec("web", 2));
            scene.RunFor(200, scene.Failing(task => task.Slot == 2, "killed", TaskOutOfMemory) + scene.Failing(_ => true));
            return () => scene.Update(Web, spec => Scene.WithImage(spec, "web:2"));
        }),
        ["a paused update"] = OfUpdate("pause", UpdateFailed, "TaskExited web"),
        ["an update that was rolled back"] = OfUpdate("rollback", UpdateRolledBack, "UpdateRolledBack web"),
        ["a failed run"] = OfJob("JobRunFailed", scene => scene.Failing(_ => true)),
        ["a run that hangs"] = OfJob("JobRunsOverlap", scene => () => scene.Scene.Obey()),
        ["requests that fail"] = new(["RequestsFailing web"], null, scene =>
        {
            scene.Create(Scene.Spec("web"));
            scene.Obey();
            scene.Do(new SetFailingRequests(Web, new(scene.Scene.Now, 100, null)) { At = scene.Scene.Now });
            return () => scene.Do(new SetFailingRequests(Web, null) { At = scene.Scene.Now });
        }),
        ["a preview that cannot be removed"] = new(["PreviewRemovalStuck pr"], null, scene =>
        {
            scene.Do(new DeployStack("pr", new() { ExpireAfter = TimeSpan.FromHours(1) }, [], []) { At = scene.Scene.Now });
            scene.Do(new RemoveStack("pr") { At = scene.Scene.Now, RemovesPreview = true });
            var step = new AdvanceRemoval("pr", scene.Scene.State.Lifetimes["pr"].Revision) { At = scene.Scene.Now };
            scene.Do(step with { Status = new() { Error = "on node host-2: volume is in use" } });
            return () => scene.Do(step with { NodesAreEmpty = true });
        }),
        ["a lost node"] = new(["NodeDown host-3"], null, scene =>
        {
            scene.Lose(new("node-3"));
            return () => scene.Register(3);
        }),
        ["a full disk"] = new(["DiskPressure host-2"], null, scene =>
        {
            scene.Register(2, new NodeCondition { Type = ConditionTypes.DiskPressure, Subject = "/data", Message = "the disk is full" });
            return () => scene.Register(2);
        }),
        ["a floating address without a holder"] = OfFloatingAddress("FloatingAddressUnheld"),
        ["a floating address with two holders"] = OfFloatingAddress("FloatingAddressSplit", 2, 3),
        ["stolen CPU"] = new(["CpuPressure host-2"], null, scene =>
        {
            scene.Register(2, new NodeCondition { Type = ConditionTypes.CpuPressure, Message = "the daemon is late" });
            return () => scene.Register(2);
        }),
        ["a hung disk"] = new(["DiskFailed host-2"], null, scene =>
        {
            scene.Register(2, new NodeCondition { Type = ConditionTypes.DiskFailed, Subject = "data-root", Message = "the disk hangs" });
            return () => scene.Register(2);
        }),
        ["a frozen disk"] = new(["DiskFailed host-2"], null, scene =>
        {
            scene.Register(
                2, new NodeCondition { Type = ConditionTypes.DiskFailed, Subject = "data-root", Message = "the disk hangs" },
                new NodeCondition { Type = ConditionTypes.LastCopyPending, Subject = "data", Message = "its disk can still be read" });
            return () => scene.Register(2);
        }),
        ["a repaired image"] = new(["ImageRepaired host-2"], null, scene =>
        {
            scene.Register(2, new NodeCondition { Type = ConditionTypes.ImageRepaired, Subject = "web:1", Message = "web:1 was damaged" });
            return () => scene.Register(2);
        }),
        ["a damaged image"] = new(["ImageDamaged host-2"], null, scene =>
        {
            scene.Register(2, new NodeCondition { Type = ConditionTypes.ImageDamaged, Subject = "web:1", Message = "web:1 is damaged" });
            return () => scene.Register(2);
        }),
        ["a port that is held on every node"] = new(["PortConflict host-1"], PortsBlocked, scene =>
        {
            scene.Create(Scene.Publishing(Scene.Spec("web"), Port));
            int[] nodes = [1, 2, 3];
            var held = new NodeCondition { Type = ConditionTypes.PortConflict, Subject = "8080/tcp", Message = "nginx has it" };
            Array.ForEach(nodes, node => scene.Register(node, held));
            scene.Obey();
            return () => Array.ForEach(nodes, node => scene.Register(node));
        }),
        ["no manager to spare"] = new(["QuorumAtRisk managers"], null, scene =>
        {
            var alone = scene.Node.View;
            scene.Node.View = alone
                with { Members = [.. new ulong[] { 1, 2, 3 }.Select(n => new ManagerMember(new(n), null, true, n < 3))] };
            return () => scene.Node.View = alone;
        }),
        ["a site without a certificate"] = OfRoute("CertificateMissing", new() { Host = "shop.example", Redirect = "www.example" }),
        ["a password file without users"] = OfRoute(
            "RouteWithoutUsers",
            new() { Host = "shop.example", Redirect = "www.example", Schemes = RouteSchemes.Http,
                BasicAuth = new() { Secret = "password" } }),
        ["a volume on a lost node"] = new(["NodeDown host-1"], TaskVolumeUnavailable, scene =>
        {
            Deploy(scene, "orch.copies=0");
            scene.Lose(new("node-1"));
            scene.RunFor(300);
            return () => scene.Register(1);
        }),
        ["replicas that have a volume on each node"] = new(["ServiceDataSplit web"], null, scene =>
        {
            // As a release before 0.13.0 created it.
            var spec = Volumes.VolumeAffinityTests.WithMount(Scene.Spec("web", 2), new() { Type = "volume", Source = "d", Target = "/d" });
            scene.Do(new CreateService(Web, Scene.Spec("web", 0)) { At = scene.Scene.Now });
            scene.Scene.Update(Web, _ => spec);
            scene.Obey(15);
            return () => scene.Update(Web, old => old with { Mode = Scene.Spec("web").Mode });
        }),
        ["a failing backup"] = new(["BackupFailed data"], null, scene =>
        {
            Deploy(scene, "orch.backup.to=/backups,orch.backup.password=password");
            Report(scene, status => status with { Backup = new() { Error = "/backups is full" } });
            return () => Report(scene, status => status with { Backup = new() { SnapshotTime = scene.Scene.Now } });
        }),
        ["a database in a shared folder"] = new(["SharedFolderHasDatabase data"], null, scene =>
        {
            Deploy(scene, "orch.data=shared");
            Report(scene, status => status with { DatabaseFile = "PG_VERSION" });
            return () => Report(scene, status => status with { DatabaseFile = null });
        }),
        ["a node without GlusterFS"] = new(["SharedFolderLacksProgram data"], null, scene =>
        {
            var bare = Scene.NodeOf(3).Description! with { HasGlusterFs = null };
            scene.Do(new RegisterNode(new("node-3"), bare, "") { At = scene.Scene.Now });
            Deploy(scene, "orch.data=shared");
            return () => scene.Register(3);
        }),
        ["a shared folder that cannot be mounted"] = new(["SharedFolderFailing host-2"], null, scene =>
        {
            scene.Register(2, new NodeCondition { Type = ConditionTypes.SharedFolderFailing, Subject = "data", Message = "no /dev/fuse" });
            return () => scene.Register(2);
        }),
        ["a vanished repository"] = OfBackups("BackupRepositoryMissing", new() { Backup = new() { MissingSnapshot = "aaaaaaaa" } }),
        ["a failing retention"] = OfBackups("BackupRetentionFailed", new() { Backup = new() { RetentionError = "/backups is locked" } }),
        ["a damaged repository"] = OfBackups("BackupVerifyFailed", new() { Verification = new() { Error = "/backups is damaged" } }),
        ["too few nodes for the standby copies"] = new(["StandbyImpossible data"], null, scene =>
        {
            Deploy(scene, "orch.copies=3");
            return () => scene.Do(new JoinNode(Scene.NodeOf(4)) { At = scene.Scene.Now });
        }),
    };

    /// <summary>Runs the service <c>web</c> with the volume <c>data</c> on node 1.</summary>
    internal static void Deploy(ProblemScene scene, string labels)
    {
        scene.Do(new CreateSecret("secret", new() { Name = "password", Data = [1] }) { At = scene.Scene.Now });
        var options = new VolumeOptions { Labels = labels.Split(',').Select(label => label.Split('=')).ToDictionary(p => p[0], p => p[1]) };
        Mount mount = new() { Type = "volume", Source = "data", Target = "/data", VolumeOptions = options };
        scene.Create(Scene.Spec("web") with { TaskTemplate = new() { ContainerSpec = new() { Image = "web:1", Mounts = [mount] } } });
        scene.Obey(15);
    }

    internal static void Report(ProblemScene scene, Func<VolumeStatus, VolumeStatus> change) =>
        scene.Scene.Report(scene.Scene.State.Volumes["data"], change(scene.Scene.State.Volumes["data"].Status));

    private static Fault OfFloatingAddress(string code, params int[] holders) => new([$"{code} 192.168.1.50"], null, scene =>
    {
        var swarm = scene.Scene.State.Swarm!;
        var spec = swarm.Spec with { Floating = new() { Addresses = ["192.168.1.50"] } };
        scene.Do(new UpdateSwarm(swarm.Version.Index, spec) { At = scene.Scene.Now });
        Report(holders);
        return () => Report([1]);

        void Report(int[] held)
        {
            foreach (var node in Enumerable.Range(1, 3))
            {
                var about = Scene.NodeOf(node).Description! with { FloatingAddresses = [new("192.168.1.50", held.Contains(node))] };
                scene.Do(new RegisterNode(new($"node-{node}"), about, "") { At = scene.Scene.Now });
            }
        }
    });

    private static Fault OfTasks(ProblemType cause, TaskState state, string error) =>
        OfTasks(cause, new() { State = state, Err = error, Cause = cause.Code });

    private static Fault OfTasks(ProblemType cause, ServiceTaskStatus status, int seconds = 200) =>
        new([$"{cause.Code} web"], cause, scene =>
    {
        scene.Create(Scene.Spec("web"));
        scene.RunFor(seconds, scene.Reporting(_ => true, status));
        return () => scene.Update(Web, spec => Scene.WithImage(spec, "web:2"));
    });

    private static Fault Unplaced(ProblemType cause, TaskSpec template) => new([$"{cause.Code} web"], cause, scene =>
    {
        scene.Create(Scene.Spec("web") with { TaskTemplate = template with { ContainerSpec = new() { Image = "web:1" } } });
        return () => scene.Update(Web, _ => Scene.Spec("web"));
    });

    private static Fault OfUpdate(string action, ProblemType verdict, params string[] problems) => new(problems, verdict, scene =>
    {
        scene.Create(Scene.Spec("web") with { UpdateConfig = new() { FailureAction = action } });
        scene.Obey(20);
        scene.Update(Web, spec => Scene.WithImage(spec, "web:2"));
        scene.RunFor(200, scene.Failing(task => task.Spec.ContainerSpec!.Image == "web:2"));
        return () => scene.Update(Web, spec => Scene.WithImage(spec, "web:3"));
    });

    private static Fault OfJob(string code, Func<ProblemScene, Action> nodes) => new([$"{code} web"], null, scene =>
    {
        scene.Create(Scene.Spec("web")
            with { Mode = new() { ReplicatedJob = new() }, Orch = new() { Schedule = new() { Cron = "0 * * * *" } } });
        for (var hour = 0; hour < 4; hour++, scene.Scene.Advance(3600 - 20))
            scene.RunFor(20, nodes(scene));
        scene.RunFor(20, nodes(scene));
        return () =>
        {
            var completing = scene.Reporting(_ => true, new() { State = TaskState.Complete });
            scene.RunFor(30, completing);
            scene.Do(new RunJob(Web) { At = scene.Scene.Now });
            scene.RunFor(30, completing);
        };
    });

    private static Fault OfBackups(string code, VolumeStatus reported) => new([$"{code} data"], null, scene =>
    {
        Deploy(scene, "orch.backup.to=/backups,orch.backup.password=password");
        Report(scene, status => status with { Backup = reported.Backup, Verification = reported.Verification });
        return () => Report(scene, status => status with { Backup = new(), Verification = new() });
    });

    private static Fault OfRoute(string code, HttpRoute route) => new([$"{code} shop.example"], null, scene =>
    {
        scene.Do(new CreateSecret("secret", new() { Name = "password", Data = [1] }) { At = scene.Scene.Now });
        scene.Create(Scene.Spec("web", 0) with { Orch = new() { Routes = [route] } });
        return () => scene.Do(new RemoveService(Web) { At = scene.Scene.Now });
    });
}
