using Orchestrator.Linux;
using Orchestrator.Shared.Model;
using Orchestrator.Worker.Engine.Recovery;

namespace Orchestrator.Daemon.Roots;

/// <summary>The data root and exec root of one instance. Nothing is written to them before <see cref="Check()"/> has passed.</summary>
public sealed class InstanceRoots(string dataRoot, string execRoot)
{
    public string Data { get; } = Path.TrimEndingDirectorySeparator(Path.GetFullPath(dataRoot));

    public string Exec { get; } = Path.TrimEndingDirectorySeparator(Path.GetFullPath(execRoot));

    private (RootLayout Layout, string Path, string Other)[] Both => [(RootLayout.Data, Data, Exec), (RootLayout.Exec, Exec, Data)];

    /// <summary>The data root of the daemon that last used an exec root; null if it is not recorded.</summary>
    public static string? FindDataRoot(string execRoot) =>
        Path.Combine(execRoot, RootLayout.Exec.Marker) is var marker && File.Exists(marker)
            && File.ReadAllText(marker) is ['/', .., '\n'] line
            ? line[..^1]
            : null;

    /// <summary>Finds the roots that belong to somebody else. Each problem names the root's flag.</summary>
    public IReadOnlyList<Problem> Check() => Check(allowed: RootOwner.Orch);

    /// <summary>The same for stopping the containers, which deletes no data. So it may also happen in a root shared with Docker.</summary>
    internal IReadOnlyList<Problem> CheckForSuspend() => Check(allowed: RootOwner.OrchAndDocker);

    /// <summary>Creates the roots, marks them as orch's, locks them, and closes them to other accounts.</summary>
    /// <exception cref="DaemonException">Another daemon uses one of them.</exception>
    internal DaemonLock Claim()
    {
        Directory.CreateDirectory(Data, RootPermissions.DataRoot);
        // The package's purge runs without the program. It deletes the names in this marker, so a root shared with Docker must have none.
        if (RootLayout.Data.FindOwner(Data, Exec) == RootOwner.OrchAndDocker)
            File.Delete(Path.Combine(Data, RootLayout.Data.Marker));
        else
            Mark(Path.Combine(Data, RootLayout.Data.Marker), string.Join('\n', RootLayout.Data.Names));
        Directory.CreateDirectory(Exec);
        var held = DaemonLock.Take(Data, Exec);
        try
        {
            Mark(Path.Combine(Exec, RootLayout.Exec.Marker), Data);
            RootPermissions.Restrict(Data, Exec);
            return held;
        }
        catch
        {
            held.Dispose();
            throw;
        }
    }

    /// <summary>Deletes what orch has created in a root, and the marker last. A mount is never entered.</summary>
    /// <returns>The paths that could not be deleted, each with its reason.</returns>
    internal static IReadOnlyList<string> Clear(string root, RootLayout layout)
    {
        var real = Mounts.RealPath(root);
        var mounts = Mounts.Below(real);
        var failed = new List<string>();
        foreach (var path in RootLayout.Entries(real).Where(layout.IsOwn).Select(name => Path.Combine(real, name)).ToList())
        {
            if (mounts.FirstOrDefault(point => (point + "/").StartsWith(path + "/", StringComparison.Ordinal)) is { } mount)
                failed.Add($"{path}: orch did not mount {mount}: unmount it, and repeat the command");
            else
                FileTree.Delete(path);
        }

        return failed;
    }

    /// <summary>Removes the marker of a cleared root, and the root if it is empty. A mount point or a symbolic link stays.</summary>
    /// <returns>The foreign files that stay in the root, or null if the root holds no foreign file.</returns>
    internal static string? Release(string root, RootLayout layout)
    {
        File.Delete(Path.Combine(root, layout.Marker));
        return KernelFile.TryRemoveDirectory(root, out _) || !RootLayout.Entries(root).Any()
            ? null
            : $"{root} stays, with files that orch did not create: {RootLayout.List(RootLayout.Entries(root))}";
    }

    private static void Mark(string marker, string text)
    {
        if (File.Exists(marker) && File.ReadAllText(marker) == text + "\n")
            return;
        try
        {
            File.WriteAllText(marker, text + "\n");
        }
        catch (IOException full) when (full.HResult is Errno.ENOSPC or Errno.EDQUOT)
        {
            // A daemon has to start on a full disk. The root has older markers or an empty one, and the next start writes it again.
        }
    }

    private List<Problem> Check(RootOwner allowed)
    {
        var problems = new List<Problem>();
        foreach (var (layout, path, other) in Both)
        {
            if (File.Exists(path))
                problems.Add(new(layout.Flag, $"'{path}' is not a folder"));
            else if (layout.FindOwner(path, other) is var owner && owner != allowed && layout.Refusal(path, other, owner) is { } refusal)
                problems.Add(new(layout.Flag, refusal));
        }

        // The containers of another data root would look like leftovers, and be killed.
        if (problems.Count == 0 && HostTeardown.HasContainersOfOthers(Data, Exec))
        {
            problems.Add(new(RootLayout.Exec.Flag,
                $"'{Exec}' has the containers of a daemon with another data root{(FindDataRoot(Exec) is { } other ? $", {other}" : "")}: "
                + "name another --exec-root, or stop them first with 'orch system teardown --keep-data' and the roots of that daemon"));
        }

        return problems;
    }
}
