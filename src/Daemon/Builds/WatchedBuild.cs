using Orchestrator.Daemon.Roles;
using Orchestrator.Manager;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Compose;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Paths;

namespace Orchestrator.Daemon.Builds;

/// <summary>
/// One build of a watched branch. It runs <c>orch build</c>, <c>orch push</c> and <c>orch stack deploy</c>, as a person would.
/// </summary>
internal sealed class WatchedBuild(SwarmParts parts)
{
    /// <summary>The log is part of the cluster's state, so it has to stay small.</summary>
    private const int MaxLines = 200;

    private const int MaxLineLength = 200;

    /// <summary>For each command.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(360);

    private readonly Queue<string> lines = new();

    /// <summary>The stack file can read these variables. The daemon calls the registries, with the logins of root's client.</summary>
    private readonly Dictionary<string, string> environment = ChildEnvironment.Create("DOCKER_CONFIG");

    /// <summary>The loop that starts these builds on a manager.</summary>
    internal static BuildWatchLoop Loop(ManagerHost manager, SwarmParts parts) => new(
        manager.Cluster, () => manager.Managers.View,
        new(parts.Worker.Builds.CommitOfAsync, async (watch, commit, stop) =>
        {
            var build = new WatchedBuild(parts);
            return (await build.RunAsync(watch, commit, stop), build.Log);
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

    /// <summary>Builds a commit, and returns the result in a word or two.</summary>
    internal async Task<string> RunAsync(BuildWatch watch, string commit, CancellationToken stop)
    {
        environment[GitCommit.Variable] = commit; // the fetched folder is not a checkout
        environment[ProjectPath.ConfineVariable] = "1";
        try
        {
            return await parts.Worker.Builds.WithFetchedAsync(watch.Source, commit, async folder =>
            {
                if (!await OrchAsync(folder, stop, "build", "--tag", watch.Tag, "."))
                    return "failed to build";
                if (watch.Push && !await OrchAsync(folder, stop, "push", "--", watch.Tag))
                    return "failed to push";
                if (watch.Stack.Length == 0)
                    return watch.Push ? "pushed" : "built";
                var files = FileArguments(watch.Stack, name => File.Exists(Path.Combine(folder, name)));
                return await OrchAsync(folder, stop, ["stack", "deploy", .. files, "--", watch.Name])
                    ? "deployed"
                    : "failed to deploy";
            }, stop);
        }
        catch (ImageException failure)
        {
            Add(failure.Message);
            return "failed to fetch";
        }
    }

    /// <summary>Only a deploy that finds its file by itself looks for the override file.</summary>
    /// <param name="exists">Tests a name in the fetched folder.</param>
    internal static string[] FileArguments(string file, Func<string, bool> exists) =>
        StackFileNames.Defaults.FirstOrDefault(exists) == file && StackFileNames.FindOverride(file, exists) is not null
            ? []
            : ["--compose-file", file];

    private async Task<bool> OrchAsync(string folder, CancellationToken stop, params string[] arguments)
    {
        var orch = new ChildProcess([.. parts.Options.OwnClient, .. arguments])
        {
            Folder = folder, Environment = environment, OnLine = Add,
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
            lines.Enqueue(line[..Math.Min(MaxLineLength, line.Length)]);
            if (lines.Count > MaxLines)
                lines.Dequeue();
        }
    }
}
