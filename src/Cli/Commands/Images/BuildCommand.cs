using System.CommandLine;
using System.Text;
using Orchestrator.Cli.Client;
using Orchestrator.Cli.Commands.Registries;
using Orchestrator.Cli.Compose;
using Orchestrator.Cli.Output;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Cli.Commands.Images;

/// <summary><c>orch build</c>, and the builds of a stack file.</summary>
internal static class BuildCommand
{
    internal static Command Create(Shell shell)
    {
        var file = Flags.Text("--file", "Name of the Dockerfile (Default is \"PATH/Dockerfile\"; \"-\" is standard input)", "string", "-f");
        var tag = Flags.List("--tag", "Name and optionally a tag in the \"name:tag\" format", "list", "-t");
        var arg = Flags.List("--build-arg", "Set build-time variables", "list");
        var label = Flags.List("--label", "Set metadata for an image", "list");
        var target = Flags.Text("--target", "Set the target build stage to build");
        var noCache = Flags.Switch("--no-cache", "Do not use cache when building the image");
        var pull = Flags.Switch("--pull", "Always attempt to pull a newer version of the image");
        var quiet = Flags.Quiet("Suppress the build output and print image ID on success");
        var iidFile = Flags.Text("--iidfile", "Write the image ID to the file");
        var compress = Flags.Switch("--compress", "Compress the build context using gzip");
        var output = Flags.List("--output", BuildOutputTarget.Words, "stringArray", "-o");
        var progress = Flags.Text(
            "--progress",
            "Set type of progress output (auto, plain, tty, quiet). The first three are identical; quiet prints only the image ID");
        var (settings, extras) = (new BuildSettings(), new BuildExtrasFlags());
        var folder = Flags.One("PATH|URL|-");
        var build = new Command("build", "Build an image from a Dockerfile").WithAction(
            shell, [file, tag, arg, label, target, noCache, pull, quiet, iidFile, compress, output, progress, .. settings.All,
                .. extras.All, folder], async (call, stop) =>
        {
            var results = (call.Get(output) ?? []).Select(BuildOutputTarget.Parse).ToList();
            var keepsImage = results.Count == 0 || results.Exists(r => r.KeepsImage);
            if (results.Find(r => r.Type is "local" or "tar") is { } files && settings.Platforms(call).Skip(1).Any())
                throw new CommandException($"--output type={files.Type} writes the files for one platform: specify one with --platform");
            var isQuiet = call.Get(quiet) || FlagValues.OneOf(call, progress, "auto", "plain", "tty", "quiet") == "quiet";
            var args = new Dictionary<string, string>(StringComparer.Ordinal);
            foreach (var text in (call.Get(arg) ?? []).Prepend("SOURCE_DATE_EPOCH")) // buildx, too, takes it from the environment
            {
                var equals = text.IndexOf('=');
                if (equals > 0)
                    args[text[..equals]] = text[(equals + 1)..];
                else if (shell.Environment.TryGetValue(text, out var value))
                    args[text] = value;
            }
            var requested = new ComposeBuild
            {
                Context = call.Get(folder),
                At = default,
                Dockerfile = call.Get(file) is { } given && Path.GetFullPath(given, shell.Folder) is var path && File.Exists(path)
                    && Directory.Exists(Path.GetFullPath(call.Get(folder), shell.Folder)) ? path : call.Get(file),
                Args = args,
                Labels = FlagValues.Pairs(new Dictionary<string, string>(), call.Get(label)),
                Tags = [.. call.Get(tag) ?? [], .. results.Select(r => r.Name).OfType<string>()],
                Platforms = [.. settings.Platforms(call)],
                Target = call.Get(target),
                NoCache = call.Get(noCache),
                Pull = call.Get(pull),
            };
            // With an archive on standard output, the progress must not be there.
            var usesOutput = results.Exists(r => r is { Destination: null, KeepsImage: false });
            var progressOutput = isQuiet ? TerminalWriter.Discard : usesOutput ? shell.Error : shell.Out;
            await using var caches = extras.Caches(call);
            var source = await BuildSource.FindAsync(call, requested, extras.Inputs(call, caches), call.Get(compress), stop);
            using var body = source.Body;
            var built = await SendAsync(call, requested, source, [.. settings.Query(call), .. caches.Query], progressOutput, stop);
            if (built?.Id is not { } id)
                return 1;
            await caches.SaveAsync(stop);
            foreach (var result in results)
                await result.WriteAsync(call, id, requested.Tags, stop);
            // An earlier build may have given the same image a name.
            if (!keepsImage && (await call.Client.GetJsonAsync($"/images/{id}/json", stop)).GetProperty("RepoTags").GetArrayLength() == 0)
                await call.Client.SendAsync(HttpMethod.Delete, $"/images/{id}", stop);
            if (call.Get(iidFile) is { } idFile)
                await File.WriteAllTextAsync(Path.Combine(shell.Folder, idFile), id, stop);
            if (isQuiet && keepsImage && !usesOutput)
                await shell.Out.WriteLineAsync(id);
            return 0;
        });
        build.Subcommands.Add(BuildWatchCommands.Create(shell));
        return build;
    }

    /// <summary>Builds an image of a stack file: sends the context, prints the daemon's progress, and returns the image.</summary>
    /// <param name="flags">The parameters of <see cref="BuildExtras"/> that have no value.</param>
    internal static async Task<BuiltImage?> RunAsync(
        Invocation call, ComposeBuild build, IEnumerable<string> flags, BuildInputs inputs, TerminalWriter output, CancellationToken stop)
    {
        var source = await BuildSource.FindAsync(call, build, inputs, compresses: false, stop);
        using var body = source.Body;
        var added = flags.Select(flag => (flag, (string?)""));
        return await SendAsync(call, build, source, [.. BuildSettings.Query(build), .. added], output, stop);
    }

    private static async Task<BuiltImage?> SendAsync(
        Invocation call, ComposeBuild build, BuildSource source, IReadOnlyList<(string Name, string? Value)> settings,
        TerminalWriter output, CancellationToken stop)
    {
        var query = EngineClient.Query("/build",
        [
            (BuildExtras.Mark, source.Fingerprint?.Hash),
            .. build.Tags.Select(t => ("t", (string?)t)),
            .. build.Platforms.Select(p => ("platform", (string?)p)),
            ("dockerfile", source.Dockerfile),
            ("remote", source.Url),
            ("buildargs", Json(build.Args)),
            ("labels", Json(build.Labels)),
            ("target", build.Target),
            ("nocache", build.NoCache ? "1" : null),
            ("pull", build.Pull ? "1" : null),
            ("contexts", Json(source.Contexts)),
            ("ssh", Json(source.Agents)),
            .. settings,
            ("classic", "0"),
        ]);
        var logins = RegistryHeader.From(
            await call.Logins().AllAsync(warning => call.Shell.Error.WriteLine($"WARNING: {warning}"), stop));
        await using var quick = await TrySendSmallOrCachedAsync(call, query, source, logins, stop);
        if (quick is not null)
            return await ProgressStream.WriteAsync(quick, output, stop);
        using var response = await call.Client.OpenAsync(HttpMethod.Post, query, source.Body, stop, logins);
        return await ProgressStream.WriteAsync(response, output, stop);
    }

    /// <summary>
    /// Starts the build if the files are few, or if the daemon still has them from an earlier build. Null: they have to be sent.
    /// </summary>
    private static async Task<Stream?> TrySendSmallOrCachedAsync(
        Invocation call, string query, BuildSource source, RegistryHeader logins, CancellationToken stop)
    {
        if (source is { Fingerprint.IsSmall: true, Body: BuildContextArchive few })
            return await call.Client.PostAsync(query, few.ToArray(stop), logins, stop);
        if (source.Fingerprint?.Hash is null)
            return null;
        try
        {
            return await call.Client.PostAsync("/orch" + query, [], logins, stop);
        }
        catch (EngineException e) when (e.Status == 404)
        {
            return null; // the daemon does not have the context
        }
    }

    private static string? Json(IReadOnlyDictionary<string, string> pairs) =>
        pairs.Count == 0 ? null : Encoding.UTF8.GetString(ModelJson.Write(new Dictionary<string, string>(pairs)));
}
