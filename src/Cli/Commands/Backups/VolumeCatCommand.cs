using System.CommandLine;
using Orchestrator.Cli.Commands.Volumes;
using Orchestrator.Shared.Backups;

namespace Orchestrator.Cli.Commands.Backups;

/// <summary><c>orch volume cat</c>: writes a dump, a file or a folder of a snapshot to standard output.</summary>
internal static class VolumeCatCommand
{
    internal static Command Create(Shell shell)
    {
        var repository = new RepositoryFlags("Read the repository on this node (default: the volume's node)");
        var (name, wanted) = (Flags.One("VOLUME"), Flags.One("SNAPSHOT"));
        var path = new Argument<string?>("PATH") { Arity = ArgumentArity.ZeroOrOne };
        return new Command(
            "cat", "Print a snapshot's dump, or the file PATH in it. A folder is printed as a tar archive. SNAPSHOT may be \"latest\"")
            .WithAction(shell, [.. repository.All, name, wanted, path], async (call, stop) =>
        {
            var volume = call.Get(name);
            var list = await repository.ListAsync(call, volume, stop);
            var choice = SnapshotChoice.Make(list.Snapshots, call.Get(wanted), list.FindLineage());
            var snapshot = choice.Snapshot ?? throw new CommandException(
                $"volume {volume} cannot be read from {list.Repository}: {choice.Notice}. \"orch volume snapshots\" lists them");
            await call.WarnAsync(choice.Notice is { } notice ? [$"WARNING: {notice}"] : []);
            var route = repository.PathOf(call, $"{VolumeQueries.PathOf(volume)}/snapshots/{snapshot.Id}/file", ("path", call.Get(path)));
            using var response = await call.Client.OpenAsync(HttpMethod.Get, route, body: null, stop);
            await using var content = await response.Content.ReadAsStreamAsync(stop);
            var buffer = new byte[1 << 16];
            while (await ReadAsync(content, buffer, volume, stop) is > 0 and var length)
                await shell.RawOut.WriteAsync(buffer.AsMemory(0, length), stop);
            await shell.RawOut.FlushAsync(stop);
            return 0;
        });
    }

    private static async Task<int> ReadAsync(Stream content, byte[] buffer, string volume, CancellationToken stop)
    {
        try
        {
            return await content.ReadAsync(buffer, stop);
        }
        catch (IOException)
        {
            throw new CommandException(
                "the output is incomplete: the connection broke, or the repository is damaged, "
                + $"which \"orch volume verify {volume}\" shows");
        }
    }
}
