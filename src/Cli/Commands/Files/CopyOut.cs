using Orchestrator.Cli.Local;
using Orchestrator.Files.Archives;
using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Cli.Commands.Files;

/// <summary>Copies from a container or a volume to the host.</summary>
internal static class CopyOut
{
    /// <returns>The length of the archive in bytes.</returns>
    internal static async Task<long> RunAsync(
        Invocation call, IRemoteFiles remote, string source, string destination, CopyOptions options, CancellationToken stop)
    {
        string? rebased = null;
        if (options.Follows && await remote.FindAsync(call.Client, source, stop) is { LinkTarget: { Length: > 0 } target })
            (rebased, source) = (CopyPlan.Split(source).Name, target);
        if (destination != "-")
            CheckParent(Local(call, destination), destination);

        using var response = await call.Client.OpenAsync(HttpMethod.Get, remote.ReadRoute(source), null, stop);
        await using var body = await response.Content.ReadAsStreamAsync(stop);
        if (destination == "-")
        {
            if (call.Shell.IsTerminal)
                throw new CommandException(
                    "refusing to write an archive to the terminal: redirect the output, as in: orch cp CONTAINER:PATH - > FILE.tar");
            await body.CopyToAsync(call.Shell.RawOut, stop);
            return 0;
        }

        var stat = ContainerPath.Read(response);
        var to = Local(call, destination);
        // The archive of a directory's content ("dir/.") has no top entry to rename, so it is unpacked into a directory of the new name.
        var plan = CopyPlan.Create(
            new CopyEnd(source, true, ContainerPath.IsDirectory(stat)), new CopyEnd(to, Path.Exists(to), Directory.Exists(to)));
        if (stat.Name is "." or "/" && plan.TopName is { } folder)
            plan = new CopyPlan(Directory.CreateDirectory(Path.Combine(plan.Directory, folder)).FullName, null);
        await using var counted = new CountingStream(body, options.Progress);
        await Task.Run(() => Unpack(call.Shell.Files, counted, plan with { TopName = plan.TopName ?? rebased }, stop), stop);
        return counted.Count;
    }

    /// <summary>Unpacks an archive for the present user.</summary>
    internal static void Unpack(ILocalFiles files, Stream archive, CopyPlan plan, CancellationToken stop)
    {
        try
        {
            files.Unpack(new TarScanner(new BufferedStream(archive, 64 * 1024)), plan.Directory, plan.TopName, stop);
        }
        catch (Exception e) when (e is ImageException or InvalidContainerException)
        {
            throw new CommandException(e.Message);
        }
    }

    /// <summary>Makes a path absolute, but keeps the slash at its end, which means a directory.</summary>
    internal static string Local(Invocation call, string path)
    {
        var full = CopyPlan.WithSlashes(Path.GetFullPath(path, call.Shell.Folder));
        return CopyPlan.EndsAsDirectory(CopyPlan.WithSlashes(path)) && !full.EndsWith('/') ? full + "/" : full;
    }

    private static void CheckParent(string path, string written)
    {
        var parent = Path.GetDirectoryName(path.TrimEnd('/')) ?? "/";
        if (!Directory.Exists(parent))
            throw new CommandException($"invalid output path: directory \"{Path.GetDirectoryName(written.TrimEnd('/'))}\" does not exist");
    }
}
