using Orchestrator.Daemon.Roles;
using Orchestrator.Manager;
using Orchestrator.Shared.Compose;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Changes;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Daemon.Builds;

/// <summary>
/// One build of a watched branch. It runs <c>orch build</c>, <c>orch push</c> and <c>orch stack deploy</c>, as a person would.
/// A stack watch runs only the last.
/// </summary>
internal sealed class WatchedBuild(SwarmParts parts, BuildWatch watch, string commit)
{
    /// <summary>The log is part of the cluster's state, so it has to stay small.</summary>
    private const int MaxLines = 200;

    private const int MaxLineLength = 200;

    /// <summary>A longer line is wrapped, because the reason of an error and the advice of a warning come last.</summary>
    private const int MaxPartsOfLine = 5;

    /// <summary>For each command.</summary>
    internal static readonly TimeSpan Timeout = TimeSpan.FromMinutes(360);

    private readonly Queue<string> lines = new();

    /// <summary>The loop that starts these builds on a manager.</summary>
    internal static BuildWatchLoop Loop(ManagerHost manager, SwarmParts parts) => new(
        manager.Cluster, () => manager.Managers.View,
        new(parts.Worker.Builds.CommitOfAsync, async (watch, commit, stop) =>
        {
            var build = new WatchedBuild(parts, watch, commit);
            return (await build.RunAsync(stop), build.Log);
        }),
        parts.Time, parts.Logs.CreateLogger("Orchestrator.Daemon.Builds"));

    /// <summary>The last lines that the commands have printed.</summary>
    internal string Log
    {
        get
        {
            lock (lines)
                return string.Join('\n', lines);
        }
    }

    /// <summary>The stack file can read these variables. The daemon calls the registries, with the logins of root's client.</summary>
    /// <param name="root">The top of the fetched files. The stack may mount those outside its folder too.</param>
    internal static Dictionary<string, string> CreateEnvironment(string commit, string root) =>
        new(ChildEnvironment.Create("DOCKER_CONFIG"), StringComparer.Ordinal)
        {
            [GitCommit.Variable] = commit, // the fetched folder is not a checkout
            [ProjectPath.ConfineVariable] = root,
        };

    /// <summary>Builds the commit, and returns the result in a word or two.</summary>
    internal async Task<string> RunAsync(CancellationToken stop)
    {
        var builds = parts.Worker.Builds;
        try
        {
            return await (watch.IsOfStack
                ? builds.WithRepositoryAsync(watch.Source, commit, (root, folder) => DeployAsync(root, folder, stop), stop)
                : builds.WithFolderAsync(watch.Source, commit, folder => BuildAsync(folder, stop), stop));
        }
        catch (ImageException failure)
        {
            Array.ForEach(failure.Message.Split('\n'), Add);
            return $"{BuildWatch.FailedTo}fetch";
        }
    }

    /// <summary>Only a deploy that finds its file by itself looks for the override file, which a build watch reads.</summary>
    /// <param name="exists">Tests a name in the fetched folder.</param>
    internal static string[] FileArguments(BuildWatch watch, Func<string, bool> exists)
    {
        var file = watch.Stack;
        var isFoundByDeploy = watch.IsOfStack
            ? file.Length == 0
            : StackFileNames.Defaults.FirstOrDefault(exists) == file && StackFileNames.FindOverride(file, exists) is not null;
        return isFoundByDeploy ? [] : ["--compose-file", file];
    }

    private async Task<string> BuildAsync(string folder, CancellationToken stop)
    {
        if (!await OrchAsync(folder, folder, stop, "build", "--tag", watch.Tag, "."))
            return $"{BuildWatch.FailedTo}build";
        if (watch.Push && !await OrchAsync(folder, folder, stop, "push", "--", watch.Tag))
            return $"{BuildWatch.FailedTo}push";
        if (watch.Deploys)
            return await DeployAsync(folder, folder, stop);
        return watch.Push ? "pushed" : "built";
    }

    private async Task<string> DeployAsync(string root, string folder, CancellationToken stop)
    {
        var files = FileArguments(watch, name => File.Exists(Path.Combine(folder, name)));
        string[] arguments = ["stack", "deploy", .. files, "--accept", QuestionCodes.ServiceRemoved, "--", watch.Name];
        return await OrchAsync(root, folder, stop, arguments) ? BuildWatch.Deployed : $"{BuildWatch.FailedTo}deploy";
    }

    private async Task<bool> OrchAsync(string root, string folder, CancellationToken stop, params string[] arguments)
    {
        var orch = new ChildProcess([.. parts.Options.OwnClient, .. arguments])
        {
            Folder = folder, Environment = CreateEnvironment(commit, root), OnLine = Add,
        };
        Add($"$ orch {string.Join(' ', arguments)}");
        var exit = await orch.RunAsync(Timeout, parts.Time, stop);
        if (exit.IsTimedOut)
            Add($"the command has not ended within {Timeout.TotalMinutes:0} minutes");
        return exit.Code == 0;
    }

    private void Add(string line)
    {
        if (line.Length == 0)
            return;
        lock (lines)
        {
            foreach (var part in line.Chunk(MaxLineLength).Take(MaxPartsOfLine))
                lines.Enqueue(new(part));
            while (lines.Count > MaxLines)
                lines.Dequeue();
        }
    }
}
