using System.Collections.Immutable;
using System.Net;
using System.Text;
using Orchestrator.Linux;
using Orchestrator.Runtime;
using Orchestrator.Runtime.Spec;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Worker.Engine.Containers.Logs;
using Orchestrator.Worker.Engine.Containers.Memory;
using Orchestrator.Worker.Engine.Containers.Payloads;
using Orchestrator.Worker.Engine.Containers.Plan;
using Orchestrator.Worker.Images.Build.Steps;
using Orchestrator.Worker.Network;

namespace Orchestrator.Worker.Engine.Containers;

/// <summary>Runs a RUN step in a short-lived container. Its upper directory becomes the layer.</summary>
internal sealed class BuildStepRunner(ContainerServices services, string scratch) : IBuildRunner
{
    public async Task<int> RunAsync(BuildStep step, BuildOutput output, CancellationToken stop)
    {
        var directory = Path.Combine(scratch, step.Id);
        var log = Path.Combine(directory, "output.log");
        PrivateFiles.CreateDirectory(directory); // the exec root is open, and the output may show secrets
        await File.WriteAllTextAsync(log, "", stop);
        var isThere = false;
        try
        {
            var sandbox = await AttachAsync(step, stop);
            DockerEnvFile.Put(step.UpperDir, step.LowerDirs, remap: null);
            var request = await RequestAsync(step, sandbox, directory, log, stop);
            using (var secrets = MemoryFiles.Make(services.MemoryRoot, step.Id,
                new([.. step.Secrets.Select(s => new ContainerFile(s.Target, s.Uid, s.Gid, s.Mode, s.Bytes))]), remap: null))
            {
                request = request with { Spec = request.Spec with { Mounts = [.. request.Spec.Mounts, .. secrets.Mounts] } };
                isThere = true;
                await services.Runtime.StartAsync(request, stop);
            }
            var code = await FollowAsync(step, log, output, stop);
            await services.Runtime.DeleteAsync(step.Id, CancellationToken.None); // before its files are read
            isThere = false;
            MountStubs.Remove(step.UpperDir, step.LowerDirs, request.Spec.Mounts.Select(m => m.Destination).Append(DockerEnvFile.Name));
            return code;
        }
        finally
        {
            // Also ends the step's processes when the build was cancelled.
            if (isThere)
                await services.Runtime.DeleteAsync(step.Id, CancellationToken.None);
            await Task.WhenAll(
                services.Networks.DetachAsync(step.Id, CancellationToken.None),
                Task.Run(() => FileTree.Delete(directory), CancellationToken.None));
        }
    }

    public IReadOnlyList<Problem> Check(HostConfig settings)
    {
        var problems = new List<Problem>();
        RequestCheck.Check(new() { Cmd = ["RUN"] }, settings, services.Facts, problems);
        if (NamespaceModes.ContainerOf(settings.NetworkMode ?? "") is not null)
            problems.Add(
                new("networkmode",
                    "a build step cannot use another container's network: use default, host, none or the name of a network"));
        if (settings.NetworkMode == "host" && !services.Facts.Defaults.AllowsHostNetworkBuilds)
            problems.Add(new("networkmode", "this daemon gives no build the host's network: builder.entitlements.network-host is false"));
        if (settings.Privileged && !services.Facts.Defaults.AllowsInsecureBuilds)
            problems.Add(new("security", "this daemon runs no privileged build step: builder.entitlements.security-insecure is false"));
        return problems;
    }

    /// <summary>Null: the step uses the host's own network.</summary>
    private async Task<Sandbox?> AttachAsync(BuildStep step, CancellationToken stop)
    {
        var problems = new List<Problem>();
        var networks = await ContainerNetworks.FindAsync(services, new(), ContainerNetworks.Requested(step.Host, null), [], stop);
        var plan = ContainerNetworkPlan.Build(step.Host, null, [step.Id], networks, problems);
        if (problems.Count > 0)
            throw new InvalidContainerException(problems);
        var request = new SandboxRequest
        {
            Id = step.Id, Hostname = Hostname(step), Endpoints = plan.Endpoints, IsPreview = step.IsPreview,
            ClosesMetadata = step.ClosesMetadata,
        };
        return plan.HostNetwork ? null : await services.Networks.AttachAsync(request, stop);
    }

    private async Task<LaunchRequest> RequestAsync(BuildStep step, Sandbox? sandbox, string directory, string log, CancellationToken stop)
    {
        var defaults = services.Facts.Defaults;
        var (host, hostname) = (defaults.ForStart(step.Host with { CgroupnsMode = defaults.CgroupnsMode }), Hostname(step));
        var config = new ContainerConfig { Hostname = hostname, Cmd = step.Argv, Env = step.Env, WorkingDir = step.Cwd, User = step.User };
        IPAddress[] addresses = sandbox is null ? [] : [.. sandbox.Endpoints.SelectMany(e => e.Addresses)];
        var gateways = sandbox is { Endpoints: [var first, ..] } ? first.Gateways : [];
        var hosts = sandbox is null
            ? HostsFile.BuildForHostNetwork(await File.ReadAllTextAsync("/etc/hosts", stop), host.ExtraHosts)
            : HostsFile.Build(hostname, null, addresses, gateways, host.ExtraHosts);
        MountedFile.Write(Path.Combine(directory, "hosts"), hosts);
        MountedFile.Write(Path.Combine(directory, "hostname"), hostname + "\n");
        MountedFile.Write(
            Path.Combine(directory, "resolv.conf"), sandbox?.ResolvConf ?? await File.ReadAllTextAsync("/etc/resolv.conf", stop));
        var user = ContainerUser.Find(step.LowerDirs, step.User, []);
        var spec = SpecPlan.Build(
            step.Id, config, OomScorePlan.WithScore(host, OomScorePlan.Disposable),
            new StartFacts
            {
                NetnsPath = sandbox?.NetnsPath, User = user.Ids, Home = user.Home, FilesDirectory = directory,
                Devices = HostDevices.For(host), Inherited = [.. step.Mounts.Select(Mount)],
                AppArmorProfile = await services.AppArmor.PrepareAsync(host),
            },
            services.Facts);
        return new LaunchRequest
        {
            Id = step.Id,
            Spec = spec,
            Root = new OverlayRoot
            {
                LowerLayers = step.LowerDirs is []
                    ? [Directory.CreateDirectory(Path.Combine(directory, "empty")).FullName]
                    : step.LowerDirs,
                Upper = step.UpperDir,
                Work = step.WorkDir,
                Merged = Directory.CreateDirectory(Path.Combine(directory, "merged")).FullName,
            },
            Log = new LogTarget { Path = log },
            SeccompUnconfined = ContainerSecurityPlan.AllowsAllCalls(host),
        };
    }

    private static OciMount Mount(StepMount mount)
    {
        var access = mount.ReadOnly ? "ro" : "rw";
        ImmutableArray<string> size = mount.Size > 0 ? [$"size={mount.Size}"] : [];
        return mount.HostPath is { } path
            ? BindMounts.Create(path, mount.Target, mount.ReadOnly)
            : new() { Destination = mount.Target, Source = "tmpfs", Type = "tmpfs", Options = ["nosuid", "nodev", access, .. size] };
    }

    private async Task<int> FollowAsync(BuildStep step, string log, BuildOutput output, CancellationToken stop)
    {
        using var running = new RunningStep(services, step);
        using var watch = new DirectoryWatch();
        using var ends = CancellationTokenSource.CreateLinkedTokenSource(stop);
        var exit = ExitAsync(step.Id, ends.Token);
        await foreach (var record in LogReader.ReadAsync(log, new LogQuery { Follow = true }, watch, exit, stop))
            output(record.Stream == "stderr" ? BuildStream.Stderr : BuildStream.Stdout, record.Line.Span);
        var ended = await exit;
        if (running.ReportShortage(ended))
        {
            output(BuildStream.Stderr, Encoding.UTF8.GetBytes(RunningStep.ShortageError));
            return StatePlan.Killed;
        }

        if (ended.OomKilled)
            output(BuildStream.Stderr, Encoding.UTF8.GetBytes("the step was killed: out of memory\n"));
        return ended.ExitCode;
    }

    private async Task<ContainerExit> ExitAsync(string id, CancellationToken stop)
    {
        await foreach (var exit in services.Runtime.WatchExitsAsync(stop))
        {
            if (exit.Id == id)
                return exit;
        }

        throw new RuntimeException($"lost the build step {id}, because the shim has ended");
    }

    private static string Hostname(BuildStep step) => step.Id.Length > 12 ? step.Id[..12] : step.Id;
}
