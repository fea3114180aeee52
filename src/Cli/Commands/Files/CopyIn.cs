using System.Net.Http.Headers;
using Orchestrator.Cli.Local;

namespace Orchestrator.Cli.Commands.Files;

/// <summary>Copies from the host to a container or a volume.</summary>
internal static class CopyIn
{
    /// <returns>The length of the archive in bytes.</returns>
    internal static async Task<long> RunAsync(
        Invocation call, string source, IRemoteFiles remote, string destination, CopyOptions options, CancellationToken stop)
    {
        var stat = await remote.FindAsync(call.Client, destination, stop);
        if (stat is { LinkTarget: { Length: > 0 } target })
        {
            destination = target;
            stat = await remote.FindAsync(call.Client, destination, stop);
        }

        var end = new CopyEnd(destination, stat is not null, stat is not null && ContainerPath.IsDirectory(stat));
        if (source == "-")
        {
            if (!end.IsDirectory)
                throw new CommandException($"destination \"{remote.Name}:{destination}\" must be a directory");
            await using var input = new CountingStream(call.Shell.OpenInput(), options.Progress);
            await PutAsync(call, remote, destination, options.KeepsOwners, new StreamContent(input), stop);
            return input.Count;
        }

        source = CopyPlan.WithSlashes(source);
        var path = Path.GetFullPath(source, call.Shell.Folder);
        var top = CopyPlan.Split(source is "." or ".." ? CopyPlan.WithSlashes(path) : source).Name;
        if (options.Follows || CopyPlan.EndsAsDirectory(source))
            path = Path.Exists(path) && File.ResolveLinkTarget(path, returnFinalTarget: true) is { } final ? final.FullName : path;
        if (call.Shell.Files.Find(path) is not { } status)
            throw new CommandException($"lstat {path}: no such file or directory");
        var isDirectory = status.Kind == LocalFileKind.Directory;
        if (CopyPlan.EndsAsDirectory(source) && !isDirectory)
            throw new CommandException($"{source} is not a directory");
        var plan = CopyPlan.Create(new CopyEnd(source, true, isDirectory), end);
        // "dir/." and "." mean the content of a directory without the directory itself.
        var contentOnly = isDirectory && (source == "." || source.EndsWith("/.", StringComparison.Ordinal));
        var name = plan.TopName ?? (contentOnly ? "." : top.Length > 0 && top != ".." ? top : Path.GetFileName(path));
        var content = new TarContent(call.Shell.Files, options.Progress, path, name);
        await PutAsync(call, remote, plan.Directory, options.KeepsOwners, content, stop);
        return content.Written;
    }

    private static async Task PutAsync(
        Invocation call, IRemoteFiles remote, string folder, bool keepOwners, HttpContent content, CancellationToken stop)
    {
        content.Headers.ContentType = new MediaTypeHeaderValue("application/x-tar");
        using var response = await call.Client.OpenAsync(HttpMethod.Put, remote.WriteRoute(folder, keepOwners), content, stop);
    }
}
