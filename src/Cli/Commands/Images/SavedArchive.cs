using Orchestrator.Cli.Commands.Files;
using Orchestrator.Cli.Local;

namespace Orchestrator.Cli.Commands.Images;

/// <summary>
/// Writes the archive of <c>save</c> or <c>export</c> to standard output or to a file, which appears only when it is complete.
/// </summary>
internal static class SavedArchive
{
    /// <param name="output">The file; null for standard output.</param>
    /// <param name="open">Requests the archive. Not called if the output cannot be written.</param>
    /// <exception cref="CommandException">The output is a terminal or a directory, or its directory does not exist.</exception>
    internal static async Task WriteAsync(Invocation call, string? output, Func<Task<HttpResponseMessage>> open, CancellationToken stop)
    {
        if (output is null && call.Shell.IsTerminal)
            throw new CommandException("cowardly refusing to save to a terminal. Use the -o flag or redirect");
        var path = output is null ? null : PathOf(call, output);
        using var response = await open();
        using var meter = new TransferMeter(call.Shell, "Saving");
        await using var archive = new CountingStream(await response.Content.ReadAsStreamAsync(stop), meter);
        if (path is null)
        {
            await archive.CopyToAsync(call.Shell.RawOut, stop);
            return;
        }

        // Devices, pipes and links are written to directly. A regular file gets its name when it is complete.
        if (call.Shell.Files.Find(path) is { Kind: not LocalFileKind.Regular })
        {
            await using var there = new FileStream(path, FileMode.Create, FileAccess.Write);
            await archive.CopyToAsync(there, stop);
            return;
        }

        var partial = $"{path}.partial-{Environment.ProcessId}";
        try
        {
            await using (var file = new FileStream(partial, FileMode.CreateNew, FileAccess.Write))
                await archive.CopyToAsync(file, stop);
            File.Move(partial, path, overwrite: true);
        }
        catch
        {
            File.Delete(partial);
            throw;
        }
    }

    /// <summary>The whole path of an output file.</summary>
    /// <exception cref="CommandException">It is a directory, or its directory does not exist.</exception>
    internal static string PathOf(Invocation call, string output)
    {
        var path = Path.GetFullPath(output, call.Shell.Folder);
        return Directory.Exists(path) || !Directory.Exists(Path.GetDirectoryName(path))
            ? throw new CommandException($"invalid output path '{output}': "
                + $"{(Directory.Exists(path) ? "it is a directory" : "its directory does not exist")}; "
                + "specify a file in an existing directory")
            : path;
    }
}
