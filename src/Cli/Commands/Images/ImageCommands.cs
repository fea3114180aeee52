using System.CommandLine;
using System.Net.Http.Headers;
using Orchestrator.Cli.Client;
using Orchestrator.Cli.Commands.Files;
using Orchestrator.Cli.Commands.Inspection;
using Orchestrator.Cli.Commands.Registries;
using Orchestrator.Cli.Commands.Systems;
using Orchestrator.Cli.Output;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Cli.Commands.Images;

/// <summary><c>orch image …</c> and its short forms.</summary>
internal static class ImageCommands
{
    internal static Command Create(Shell shell) => Flags.Group(
        "image", "Manage images",
        BuildCommand.Create(shell), History(shell), Import(shell), InspectCommand.For(shell, "image", "images"), Load(shell),
        List(shell, "ls").Also("list"), Prune(shell), TransferCommands.Pull(shell), TransferCommands.Push(shell), Remove(shell, "rm")
            .Also("remove"), Save(shell), Tag(shell));

    internal static Command List(Shell shell, string name)
    {
        var all = Flags.Switch("--all", "Show all images (default hides intermediate images)", "-a");
        var digests = Flags.Switch("--digests", "Show digests");
        var platform = PlatformFlag.One("List only images for this platform.");
        var tree = Flags.Switch("--tree", "List images with their platforms as a tree");
        var (filter, format, noTrunc, quiet) = (Flags.Filter(), Flags.Format(), Flags.NoTrunc(), Flags.Quiet("Only show image IDs"));
        var reference = new Argument<string?>("REPOSITORY[:TAG]") { Arity = ArgumentArity.ZeroOrOne };
        return new Command(name, "List images")
            .WithAction(shell, [all, digests, filter, format, noTrunc, platform, quiet, tree, reference], async (call, stop) =>
        {
            if (call.Get(tree) && new Option[] { digests, format, noTrunc, quiet }.FirstOrDefault(call.Has) is { } other)
                throw new CommandException($"{other.Name} is not supported with --tree");
            var filters = call.Get(reference) is { } wanted
                ? Flags.Filters(call.Get(filter), ("reference", wanted))
                : Flags.Filters(call.Get(filter));
            var images = await call.Client.GetAsync<IReadOnlyList<ImageSummary>>(
                EngineClient.Query("/images/json", [("all", call.Get(all) ? "1" : null), ("filters", EngineClient.Filters(filters)),
                    ("manifests", call.Get(tree) ? "1" : null), .. PlatformFlag.Query(call, platform)]), stop);
            if (call.Get(tree))
            {
                var host = await call.Client.GetAsync<VersionReply>("/version", stop);
                await call.Shell.Out.WriteAsync(
                    ImageTree.Render([.. images.OrderByDescending(i => i.Created)], $"{host.Os}/{host.Arch}", call.TableScreen()));
                return 0;
            }

            var rows = images.OrderByDescending(i => i.Created).SelectMany(ImageRow.From).ToList();
            if (call.Get(quiet))
                rows = [.. rows.DistinctBy(r => r.Image.Id)];
            var listing = ImageRow.Listing(call.Get(noTrunc), call.Now);
            if (call.Get(digests))
                listing = listing.Showing("Digest", 2);
            await call.WriteAsync(listing, rows, call.FormatOf("imagesFormat", format, quiet));
            return 0;
        });
    }

    internal static Command Remove(Shell shell, string name)
    {
        var force = Flags.Switch("--force", "Force removal of the image", "-f");
        var noPrune = Flags.Switch("--no-prune", "Do not delete untagged parents");
        var platform = PlatformFlag.One("Remove only the given platform variant.");
        var names = Flags.Several("IMAGE");
        return new Command(name, "Remove one or more images").WithAction(shell, [force, noPrune, platform, names], (call, stop) =>
            call.RemoveEachAsync(call.Get(names), call.Get(force), async image =>
            {
                using var response = await call.Client.OpenAsync(
                    HttpMethod.Delete,
                    EngineClient.Query(
                        $"/images/{EngineClient.Name(image)}",
                        [("force", call.Get(force) ? "1" : null), ("noprune", call.Get(noPrune) ? "1" : null),
                            .. PlatformFlag.Query(call, platform, "platforms")]),
                    null,
                    stop);
                foreach (var item in ModelJson.Read<IReadOnlyList<ImageDeleteItem>>(await response.Content.ReadAsByteArrayAsync(stop)))
                    await call.Shell.Out.WriteLineAsync(
                        item.Untagged is { } untagged ? $"Untagged: {untagged}" : $"Deleted: {item.Deleted}");
            }));
    }

    internal static Command Tag(Shell shell)
    {
        var source = Flags.One("SOURCE_IMAGE[:TAG]");
        var target = Flags.One("TARGET_IMAGE[:TAG]");
        return new Command("tag", "Create a tag TARGET_IMAGE that refers to SOURCE_IMAGE")
            .WithAction(shell, [source, target], async (call, stop) =>
        {
            var (repository, tag) = Split(call.Get(target));
            await call.Client.SendAsync(HttpMethod.Post,
                EngineClient.Query($"/images/{EngineClient.Name(call.Get(source))}/tag", ("repo", repository), ("tag", tag)), stop);
            return 0;
        });
    }

    private static (string Repository, string? Tag) Split(string image)
    {
        var colon = image.LastIndexOf(':');
        return colon > image.LastIndexOf('/') ? (image[..colon], image[(colon + 1)..]) : (image, null);
    }

    internal static Command History(Shell shell)
    {
        var (format, noTrunc, quiet) = (Flags.Format(), Flags.NoTrunc(), Flags.Quiet("Only show image IDs"));
        var human = new Option<bool>("--human", "-H")
        {
            Description = "Print sizes and dates in human readable format", DefaultValueFactory = _ => true,
        };
        var platform = PlatformFlag.One("Show history for the given platform.");
        var name = Flags.One("IMAGE");
        return new Command("history", "Show the history of an image")
            .WithAction(shell, [format, human, noTrunc, platform, quiet, name], async (call, stop) =>
        {
            var items = await call.Client.GetAsync<IReadOnlyList<ImageHistoryItem>>(
                EngineClient.Query($"/images/{EngineClient.Name(call.Get(name))}/history", [.. PlatformFlag.Query(call, platform)]), stop);
            var (untruncated, now) = (call.Get(noTrunc), call.Now);
            var listing = new Listing<ImageHistoryItem>(
                [
                    new("ID", "IMAGE", i => CellFormat.Id(i.Id, untruncated)),
                    new("CreatedSince", call.Get(human) ? "CREATED" : "CREATED AT", i => call.Get(human)
                        ? Humanized.Ago(DateTimeOffset.FromUnixTimeSeconds(i.Created), now)
                        : $"{DateTimeOffset.FromUnixTimeSeconds(i.Created):yyyy-MM-dd'T'HH:mm:ss'Z'}"),
                    new("CreatedBy", "CREATED BY", i => !untruncated && i.CreatedBy.Length > 45 ? i.CreatedBy[..44] + "…" : i.CreatedBy),
                    new("Size", "SIZE",
                        i => call.Get(human) ? Humanized.Size(i.Size) : i.Size.ToString(System.Globalization.CultureInfo.InvariantCulture)),
                    new("Comment", "COMMENT", i => i.Comment),
                ],
                ["ID", "CreatedSince", "CreatedBy", "Size", "Comment"])
            {
                Terminal = new() { Optional = ["Comment", "ID", "CreatedSince"] },
            };
            await call.WriteAsync(listing, items, call.FormatOf(null, format, quiet));
            return 0;
        });
    }

    internal static Command Save(Shell shell)
    {
        var output = Flags.Text("--output", "Write to a file, instead of STDOUT", "string", "-o");
        var platform = PlatformFlag.One("Save only the given platform(s).");
        var names = Flags.Several("IMAGE");
        return new Command("save", "Save one or more images to a tar archive (streamed to STDOUT by default)")
            .WithAction(shell, [output, platform, names], async (call, stop) =>
        {
            var path = EngineClient.Query(
                "/images/get", [.. call.Get(names).Select(n => ("names", (string?)n)), .. PlatformFlag.Query(call, platform)]);
            await SavedArchive.WriteAsync(call, call.Get(output), () => call.Client.OpenAsync(HttpMethod.Get, path, null, stop), stop);
            return 0;
        });
    }

    internal static Command Load(Shell shell)
    {
        var input = Flags.Text("--input", "Read from tar archive file, instead of STDIN", "string", "-i");
        var platform = PlatformFlag.One("Load only the given platform(s).");
        var quiet = Flags.Quiet("Suppress the load output");
        return new Command("load", "Load an image from a tar archive or STDIN")
            .WithAction(shell, [input, platform, quiet], async (call, stop) =>
        {
            await using var archive = Open(call, call.Get(input) ?? "-");
            using var response = await call.Client.OpenAsync(
                HttpMethod.Post,
                EngineClient.Query("/images/load", [("quiet", call.Get(quiet) ? "1" : "0"), .. PlatformFlag.Query(call, platform)]),
                Tar(archive), stop);
            await ProgressStream.WriteAsync(response, call.Shell.Out, stop, call.Shell.Redraws);
            return 0;
        });
    }

    internal static Command Import(Shell shell)
    {
        var change = Flags.List("--change", "Apply Dockerfile instruction to the created image", "list", "-c");
        var message = Flags.Text("--message", "Set commit message for imported image", "string", "-m");
        var platform = Flags.Text("--platform", "Set platform if the daemon is multi-platform capable");
        var source = Flags.One("file|URL|-");
        var name = new Argument<string?>("REPOSITORY[:TAG]") { Arity = ArgumentArity.ZeroOrOne };
        return new Command("import", "Import the contents from a tarball to create a filesystem image")
            .WithAction(shell, [change, message, platform, source, name], async (call, stop) =>
        {
            var url = call.Get(source).Contains("://", StringComparison.Ordinal) ? call.Get(source) : null; // the daemon downloads it
            await using var archive = url is null ? Open(call, call.Get(source)) : Stream.Null;
            var (repository, tag) = call.Get(name) is { } given ? Split(given) : (null, null);
            var path = EngineClient.Query("/images/create",
                [("fromSrc", url ?? "-"), ("repo", repository), ("tag", tag), ("message", call.Get(message)),
                    ("platform", call.Get(platform)), .. (call.Get(change) ?? []).Select(c => ("changes", (string?)c))]);
            using var response = await UploadAsync(call, path, archive, stop);
            await ProgressStream.WriteAsync(response, call.Shell.Out, stop, call.Shell.Redraws);
            return 0;
        });
    }

    private static Command Prune(Shell shell)
    {
        var all = Flags.Switch("--all", "Remove all unused images, not just dangling ones", "-a");
        var force = Flags.Switch("--force", "Do not prompt for confirmation", "-f");
        var filter = Flags.List("--filter", "Provide filter values (e.g. \"until=<timestamp>\")", "filter");
        return new Command("prune", "Remove unused images").WithAction(shell, [all, force, filter], async (call, stop) =>
        {
            if (!call.Get(force) && !await Confirmation.ConfirmAsync(call, $"WARNING! This will remove all {(call.Get(all) ? "images without at least one container associated to them" : "dangling images")}.", stop))
                return 0;
            var filters = Flags.Filters(call.Get(filter), ("dangling", call.Get(all) ? "false" : "true"));
            var pruned = await Pruning.ImagesAsync(call, filters, stop);
            await pruned.WriteAsync(call);
            await Pruning.PrintSpaceAsync(call, pruned.Bytes);
            return 0;
        });
    }

    private static Stream Open(Invocation call, string path)
    {
        if (path == "-")
            return call.Shell.OpenInput();
        var full = Path.Combine(call.Shell.Folder, path);
        return File.Exists(full) ? File.OpenRead(full) : throw new CommandException($"open {path}: no such file or directory");
    }

    private static async Task<HttpResponseMessage> UploadAsync(Invocation call, string path, Stream archive, CancellationToken stop)
    {
        using var meter = new TransferMeter(call.Shell, "Importing");
        return await call.Client.OpenAsync(HttpMethod.Post, path, Tar(new CountingStream(archive, meter)), stop);
    }

    private static StreamContent Tar(Stream archive) =>
        new(archive) { Headers = { ContentType = new MediaTypeHeaderValue("application/x-tar") } };
}
