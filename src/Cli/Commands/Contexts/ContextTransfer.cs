using System.CommandLine;
using System.Formats.Tar;
using System.IO.Compression;
using System.Text.Json;
using System.Text.Json.Nodes;
using Orchestrator.Cli.Client.Contexts;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Streams;

namespace Orchestrator.Cli.Commands.Contexts;

/// <summary>
/// <c>orch context export</c> and <c>import</c>: a tar archive with <c>meta.json</c> and <c>tls/ENDPOINT/FILE</c>, as docker writes it;
/// docker also reads zip.
/// </summary>
internal static class ContextTransfer
{
    private const string Meta = "meta.json";
    private const int MaxBytes = 10 << 20;

    internal static Command Export(Shell shell)
    {
        var name = Flags.One("CONTEXT");
        var file = new Argument<string?>("FILE|-") { Arity = ArgumentArity.ZeroOrOne };
        return new Command("export", "Export a context to a tar archive FILE or a tar stream on STDOUT.")
            .WithAction(shell, [name, file], async (call, stop) =>
        {
            var (store, wanted) = (call.Contexts(), call.Get(name));
            var archive = Write(store, store.Named(wanted), wanted);
            var target = call.Get(file) ?? wanted + ".dockercontext";
            if (target == "-")
            {
                if (shell.IsTerminal)
                    throw new CommandException("cowardly refusing to export to a terminal, specify a file path");
                await shell.RawOut.WriteAsync(archive, stop);
                return 0;
            }

            await using (var written = CreatePrivate(Path.GetFullPath(target, shell.Folder)))
                await written.WriteAsync(archive, stop);
            await shell.Error.WriteLineAsync($"Written file \"{target}\"");
            return 0;
        });
    }

    internal static Command Import(Shell shell)
    {
        var (name, file) = (Flags.One("CONTEXT"), Flags.One("FILE|-"));
        return new Command("import", "Import a context from a tar or zip file").WithAction(shell, [name, file], async (call, stop) =>
        {
            var (store, wanted) = (call.Contexts(), call.Get(name));
            ContextEditCommands.CheckNew(store, wanted);
            await using var source = call.Get(file) == "-"
                ? shell.OpenInput()
                : File.OpenRead(Path.GetFullPath(call.Get(file), shell.Folder));
            var files = Read(await ReadAllAsync(source, stop));
            if (!files.Remove(Meta, out var meta))
                throw new CommandException("invalid context: no metadata found");
            var context = Parse(meta);
            context.Name = wanted;
            context.SshOptions = []; // they name another machine's files, and one such as ProxyCommand runs a program
            // Everything is checked before the first file is written.
            var material = files.GroupBy(f => Parts(f.Key)[1]).ToDictionary(
                g => g.Key, g => g.ToDictionary(f => Parts(f.Key)[2], f => f.Value, StringComparer.Ordinal), StringComparer.Ordinal);
            store.Save(context);
            foreach (var (endpoint, own) in material)
                store.SaveTls(wanted, endpoint, own);
            await shell.Out.WriteLineAsync(wanted);
            await shell.Error.WriteLineAsync($"Successfully imported context \"{wanted}\"");
            return 0;
        });
    }

    /// <summary>Creates the file for an archive, which may contain a private key.</summary>
    internal static FileStream CreatePrivate(string path) => PrivateFiles.Create(path, FileMode.CreateNew);

    /// <param name="files">Each with its path in the archive.</param>
    internal static byte[] Write(EngineContext context, IEnumerable<(string Path, byte[] Content)> files)
    {
        using var archive = new MemoryStream();
        using (var tar = new TarWriter(archive, TarEntryFormat.Ustar, leaveOpen: true))
        {
            Add(tar, Meta, System.Text.Encoding.UTF8.GetBytes(context.Json.ToJsonString()), (UnixFileMode)0b110_100_100);
            foreach (var (path, content) in files)
                Add(tar, path, content, UnixFileMode.UserRead | UnixFileMode.UserWrite);
        }

        return archive.ToArray();
    }

    private static byte[] Write(ContextStore store, EngineContext context, string name) => Write(
        context,
        from endpoint in store.TlsFiles(name)
        from file in endpoint.Value
        select ($"tls/{endpoint.Key}/{file}", InputFile.Read(Path.Combine(store.TlsFolder(name), endpoint.Key, file))));

    private static void Add(TarWriter tar, string name, byte[] content, UnixFileMode mode)
    {
        using var data = new MemoryStream(content);
        tar.WriteEntry(new UstarTarEntry(TarEntryType.RegularFile, name) { DataStream = data, Mode = mode });
    }

    private static async Task<byte[]> ReadAllAsync(Stream source, CancellationToken stop)
    {
        using var all = new MemoryStream();
        var chunk = new byte[64 << 10];
        while (await source.ReadAsync(chunk, stop) is > 0 and var count)
        {
            all.Write(chunk, 0, count);
            if (all.Length > MaxBytes)
                throw new CommandException("this is not an exported context: it has more than 10 MiB");
        }

        return all.ToArray();
    }

    private static Dictionary<string, byte[]> Read(byte[] archive)
    {
        var files = new Dictionary<string, byte[]>(StringComparer.Ordinal);
        using var source = new MemoryStream(archive);
        if (archive.AsSpan().StartsWith("PK"u8))
        {
            using var zip = new ZipArchive(source);
            foreach (var entry in zip.Entries.Where(e => !e.FullName.EndsWith('/')))
                Take(entry.FullName, entry.Open());
        }
        else
        {
            using var tar = new TarReader(source);
            while (tar.GetNextEntry() is { } entry)
            {
                if (entry.EntryType is TarEntryType.RegularFile or TarEntryType.V7RegularFile)
                    Take(entry.Name, entry.DataStream ?? Stream.Null);
            }
        }

        return files;

        void Take(string name, Stream content)
        {
            if (name != Meta)
                Parts(name);
            using var copy = new MemoryStream();
            var chunk = new byte[64 << 10];
            while (content.Read(chunk) is > 0 and var count)
            {
                copy.Write(chunk, 0, count);
                if (copy.Length > MaxBytes)
                    throw new CommandException($"this is not an exported context: {name} has more than 10 MiB");
            }

            files[name] = copy.ToArray();
        }
    }

    /// <summary>Splits <c>tls/ENDPOINT/FILE</c>. Other names are refused, because they could lead out of the folder.</summary>
    private static string[] Parts(string name) =>
        name.Split('/') is ["tls", not ("" or "." or ".."), not ("" or "." or "..")] parts && !name.Contains('\\')
        ? parts
        : throw new CommandException($"{name}: unexpected context file");

    private static EngineContext Parse(byte[] meta)
    {
        try
        {
            return new EngineContext(JsonNode.Parse(meta) as JsonObject ?? throw new JsonException("it must be an object"));
        }
        catch (JsonException e)
        {
            throw new CommandException($"invalid context: {Meta} is not valid: {e.Message}");
        }
    }
}
