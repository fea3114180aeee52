using System.Diagnostics;
using Orchestrator.Daemon.Roles;
using Orchestrator.Manager;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Daemon.Builds;

/// <summary>
/// One build of a watched branch. It runs <c>orch build</c>, <c>orch push</c> and <c>orch stack deploy</c>, as a person would.
/// </summary>
internal sealed class WatchedBuild(SwarmParts parts)
{
    /// <summary>The log is part of the cluster's state, so it has to stay small.</summary>
    private const int MaxLines = 200;

    private const int MaxLineLength = 200;

    private readonly Queue<string> lines = new();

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
                return await OrchAsync(folder, stop, "stack", "deploy", "--compose-file", watch.Stack, "--", watch.Name)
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

    private async Task<bool> OrchAsync(string folder, CancellationToken stop, params string[] arguments)
    {
        var self = parts.Options.SelfCommand;
        var start = new ProcessStartInfo(self[0], [.. self.Skip(1), "--host", $"unix://{parts.Options.SocketPaths[0]}", .. arguments])
        {
            WorkingDirectory = folder, UseShellExecute = false, RedirectStandardInput = true, RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        Add($"$ orch {string.Join(' ', arguments)}");
        using var program = Process.Start(start)!;
        program.OutputDataReceived += (_, line) => Add(line.Data);
        program.ErrorDataReceived += (_, line) => Add(line.Data);
        program.StandardInput.Close();
        program.BeginOutputReadLine();
        program.BeginErrorReadLine();
        try
        {
            await program.WaitForExitAsync(stop);
            return program.ExitCode == 0;
        }
        catch (OperationCanceledException)
        {
            program.Kill(entireProcessTree: true);
            throw;
        }
    }

    private void Add(string? line)
    {
        if (string.IsNullOrEmpty(line))
            return;
        lock (lines)
        {
            lines.Enqueue(line[..Math.Min(MaxLineLength, line.Length)]);
            if (lines.Count > MaxLines)
                lines.Dequeue();
        }
    }
}
