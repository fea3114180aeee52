using System.Collections.Immutable;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Worker.Images.Build.Context;
using Orchestrator.Worker.Images.Build.Dockerfile;
using Orchestrator.Worker.Images.Build.Mounts;
using Orchestrator.Worker.Images.Build.Progress;
using Orchestrator.Worker.Images.Unpack;

namespace Orchestrator.Worker.Images.Build.Steps;

/// <summary>Runs a command on the stage's files; its changes become a layer.</summary>
internal sealed class RunStep(BuildSession session, Stage stage, BuildStages stages, StageLog log)
{
    private const string ScriptFolder = "/dev/pipes";

    internal async Task<PreparedStep> PrepareAsync(Instruction step, StageState state, BuildVariables variables, CancellationToken stop)
    {
        var (argv, script) = Command(step, state.Config);
        var host = Host(step);
        var visible = state.Args.Select(a => $"{a.Key}={a.Value}").ToImmutableArray();
        var mounts = new List<(RunMount Mount, BuildFiles? Files)>();
        foreach (var text in step.FlagValues("mount"))
        {
            var mount = RunMount.Parse(InstructionWords.Expand(text, step.Escape, variables)).In(Cwd(state.Config));
            session.Materials.Add(mount);
            mounts.Add((mount, mount.From.Length > 0
                ? await stages.FilesOfAsync(mount.From, stage, step)
                : mount.Kind == RunMountKind.Bind ? session.Context : null));
        }
        var prefix = visible.IsEmpty ? "" : $"|{visible.Length} {string.Join(' ', visible)} ";
        var mountKeys = await Task.Run(() => mounts.ConvertAll(m => StepMounts.Key(m.Mount, m.Files, stop)), stop);
        return new(state.Config, prefix + string.Join(' ', argv))
        {
            Reads =
            [
                string.Join('\0', argv), string.Join('\0', visible.Where(v => !BuildArguments.IsProxy(v[..v.IndexOf('=')]))),
                script?.Content ?? "", step.Flag("network") ?? "", step.Flag("security") ?? "", .. mountKeys,
                .. state.IsForeign ? (string[])[$"on {state.Platform}"] : [],
            ],
            Sources = session.Request.IsForDeploy
                ? [.. await Task.Run(() => mounts.ConvertAll(m => SourceOf(m.Mount, m.Files, stop)), stop)]
                : [],
            Make = () => ExecuteAsync(new(step, argv, script, host, visible, mounts), state, stop),
        };
    }

    private string SourceOf(RunMount mount, BuildFiles? files, CancellationToken stop) => files?.Source
        ?? (files?.View.Find(mount.Source) is { } mounted
            ? SourceDigest.Compute(
                CopySelection.Everything(mounted), SourceDigest.UmaskOf(files.View, session.Request.DockerfilePath), stop)
            : "");

    /// <summary>The command, and the here-document that is the program itself, because it begins with <c>#!</c>.</summary>
    private static (ImmutableArray<string> Argv, HereDocument? Script) Command(Instruction step, ImageConfig config)
    {
        if (step.Exec is { } exec)
            return (exec, null);
        var shell = ConfigChanges.ShellOf(config);
        if (step.Documents is [var only] && step.Rest == only.Word)
            return only.Content.StartsWith("#!", StringComparison.Ordinal)
                ? ([$"{ScriptFolder}/{only.Name}"], only)
                : ([.. shell, only.Content], null);
        return ([.. shell, step.Rest + string.Concat(step.Documents.Select(d => d.ForShell))], null);
    }

    private HostConfig Host(Instruction step)
    {
        var host = session.Request.Host;
        void Need(string what, string flag)
        {
            if (!session.Request.Allowed.Contains(what))
                throw new FormatException(
                    $"RUN --{flag} needs the permission {what}, which the build was not given: orch build --allow {what}");
        }

        if (step.Flag("network") is { } network and not ("" or "default"))
        {
            if (network == "host" && host.NetworkMode != "host")
                Need("network.host", "network=host");
            host = host with { NetworkMode = network };
        }
        if (step.Flag("security") == "insecure")
        {
            Need("security.insecure", "security=insecure");
            host = host with { Privileged = true };
        }
        // Every kind of build comes here, so the daemon's entitlements hold for all of them.
        if (host is { Privileged: true } or { NetworkMode: "host" } && session.Runner.Check(host) is [var problem, ..])
            throw new FormatException(problem.Message);
        return host;
    }

    private async Task<BuiltLayer?> ExecuteAsync(ReadyRun run, StageState state, CancellationToken stop)
    {
        var (step, argv, script, host, args, wanted) = run;
        if (state.IsForeign && Emulation.Problem(state.Platform, path => session.View(state).Find(path) is not null) is { } problem)
            throw new FormatException(problem);
        var folder = StageFolders.New(session.Storage.BuildRoot, "run");
        try
        {
            string Made(string name) => Directory.CreateDirectory(Path.Combine(folder, name)).FullName;
            var env = (state.Config.Env ?? []).Where(variable => !state.Args.ContainsKey(variable.Split('=')[0]));
            var upper = Made("upper");
            using (var mounts = await StepMounts.OpenAsync(wanted, session, folder, stop))
            {
                await RunAsync(step, new BuildStep
                {
                    Id = Convert.ToHexStringLower(System.Security.Cryptography.RandomNumberGenerator.GetBytes(32)),
                    LowerDirs = session.FilesOf(state).Folders,
                    UpperDir = upper,
                    WorkDir = Made("work"),
                    Argv = argv,
                    Env = [.. Proxies(args), .. args, .. env, .. mounts.Variables],
                    Cwd = Cwd(state.Config),
                    User = state.Config.User ?? "",
                    Host = host,
                    IsPreview = session.Request.IsPreview, ClosesMetadata = session.Request.ClosesMetadata,
                    Mounts = script is null
                        ? mounts.Mounts
                        : mounts.Mounts.Add(new(ScriptFolder, Written(script, Made("script"))) { ReadOnly = true }),
                    Secrets = mounts.Secrets,
                }, stop);
            }
            return await Task.Run(
                async () => Directory.EnumerateFileSystemEntries(upper).Any()
                    ? await session.LayerAsync(to => LayerTar.Write(upper, to, stop, adapt: session.Dated), stop)
                    : null, stop);
        }
        finally
        {
            await Task.Run(() => StageFolders.Delete(folder), CancellationToken.None);
        }
    }

    private async Task RunAsync(Instruction step, BuildStep run, CancellationToken stop)
    {
        log.Write($" ---> Running in {ImageIds.Short(run.Id)}\n");
        var last = new StepOutputTail();
        var decoder = new OutputDecoder((stream, text) =>
        {
            log.Output(stream, text);
            last.Add(text);
        });
        var code = await session.Runner.RunAsync(run, decoder.Add, stop);
        decoder.Finish();
        if (code != 0)
        {
            throw new ImageException(
                ImageFault.Invalid,
                $"The command '{string.Join(' ', run.Argv)}' returned a non-zero code: {code}\n{session.LocationOf(step)}: {step.Text}{(last.Text.Length > 0 ? $"\nThe last output was:\n{last.Text}" : "")}")
            {
                Location = session.LocationOf(step), ExitCode = code,
            };
        }
        log.Write($" ---> Removed intermediate container {ImageIds.Short(run.Id)}\n");
    }

    private static string Cwd(ImageConfig config) => string.IsNullOrEmpty(config.WorkingDir) ? "/" : config.WorkingDir;

    private static string Written(HereDocument script, string folder)
    {
        var path = Path.Combine(folder, script.Name);
        File.WriteAllText(path, script.Content);
        File.SetUnixFileMode(path, (UnixFileMode)0x1ed);
        return folder;
    }

    private IEnumerable<string> Proxies(ImmutableArray<string> declared) => session.Request.BuildArgs
        .Where(a => BuildArguments.IsProxy(a.Key) && a.Value is not null
            && !declared.Any(d => d.StartsWith(a.Key + "=", StringComparison.Ordinal)))
        .Select(a => $"{a.Key}={a.Value}");

    /// <summary>A RUN with everything expanded.</summary>
    /// <param name="Args">The arguments of the build that the command sees, as <c>NAME=VALUE</c>.</param>
    private sealed record ReadyRun(
        Instruction Step, ImmutableArray<string> Argv, HereDocument? Script, HostConfig Host, ImmutableArray<string> Args,
        List<(RunMount Mount, BuildFiles? Files)> Mounts);
}
