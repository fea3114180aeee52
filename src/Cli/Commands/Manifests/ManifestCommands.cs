using System.CommandLine;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using Orchestrator.Cli.Client;
using Orchestrator.Cli.Commands.Registries;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Cli.Commands.Manifests;

/// <summary><c>orch manifest …</c>: lists of images for several platforms under one name. The daemon asks the registries.</summary>
internal static class ManifestCommands
{
    internal static Command Create(Shell shell) => Flags.Group(
        "manifest", "Manage Docker image manifests and manifest lists", Annotate(shell), Add(shell), Inspect(shell), Push(shell), Remove(
            shell));

    /// <summary>The daemon knows which registries are insecure, so the flag cannot change anything.</summary>
    private static Option<bool> Insecure() => Flags.Switch(
        "--insecure", "Allow communication with an insecure registry (no effect: start the daemon with --insecure-registry HOST)");

    private static string Name(string text) => RegistryCalls.Name(text).Canonical;

    private static ManifestDrafts Drafts(this Invocation call) => new(call.Config);

    private static ManifestList Draft(this Invocation call, string name) =>
        call.Drafts().Find(Name(name)) ?? throw new CommandException(
            $"manifest list {name} does not exist: create it with \"orch manifest create {ShellQuoting.Quote(name)} MANIFEST…\"");

    private static async Task<ListedManifest> AskAsync(Invocation call, string image, CancellationToken stop) =>
        await call.Client.GetAsync<ListedManifest>(
            $"/orch/manifests/{EngineClient.Name(Name(image))}", stop, RegistryHeader.From(await call.CredentialsAsync(image, stop)));

    private static Command Add(Shell shell)
    {
        var amend = Flags.Switch("--amend", "Amend an existing manifest list", "-a");
        var (list, manifests) = (Flags.One("MANIFEST_LIST"), Flags.Several("MANIFEST"));
        return new Command("create", "Create a local manifest list for annotating and pushing to a registry")
            .WithAction(shell, [amend, Insecure(), list, manifests], async (call, stop) =>
        {
            var name = Name(call.Get(list));
            var before = call.Drafts().Find(name);
            if (before is not null && !call.Get(amend))
                throw new CommandException($"refusing to amend an existing manifest list with no --amend flag: {name}");
            var found = new List<ListedManifest>(before?.Manifests ?? []);
            foreach (var image in call.Get(manifests))
            {
                var manifest = await AskAsync(call, image, stop);
                if (manifest.Os.Length == 0)
                    throw new CommandException($"{image} is itself a manifest list: specify the image of one platform, by its digest");
                found.RemoveAll(m => m.Source == manifest.Source);
                found.Add(manifest);
            }

            call.Drafts().Save(new ManifestList { Name = name, Manifests = found });
            await shell.Out.WriteLineAsync($"Created manifest list {name}");
            return 0;
        });
    }

    private static Command Annotate(Shell shell)
    {
        var (architecture, os) = (Flags.Text("--arch", "Set architecture"), Flags.Text("--os", "Set operating system"));
        var (version, variant) = (Flags.Text("--os-version", "Set operating system version"),
            Flags.Text("--variant", "Set architecture variant"));
        var features = Flags.List("--os-features", "Set operating system feature", "strings");
        var (list, manifest) = (Flags.One("MANIFEST_LIST"), Flags.One("MANIFEST"));
        return new Command("annotate", "Add additional information to a local image manifest")
            .WithAction(shell, [architecture, os, features, version, variant, list, manifest], (call, _) =>
        {
            var (draft, source) = (call.Draft(call.Get(list)), Name(call.Get(manifest)));
            if (draft.Manifests.All(m => m.Source != source))
                throw new CommandException($"manifest for image {call.Get(manifest)} does not exist in {call.Get(list)}");
            call.Drafts().Save(draft with
            {
                Manifests =
                [
                    .. draft.Manifests.Select(m => m.Source != source ? m : m with
                    {
                        Architecture = call.Get(architecture) ?? m.Architecture,
                        Os = call.Get(os) ?? m.Os,
                        OsVersion = call.Get(version) ?? m.OsVersion,
                        OsFeatures = call.Get(features)?.SelectMany(f => f.Split(',')).ToArray() ?? m.OsFeatures,
                        Variant = call.Get(variant) ?? m.Variant,
                    }),
                ],
            });
            return Task.FromResult(0);
        });
    }

    private static Command Inspect(Shell shell)
    {
        var verbose = Flags.Switch("--verbose", "Output additional info including layers and platform", "-v");
        var first = Flags.One("MANIFEST_LIST|MANIFEST");
        var second = new Argument<string?>("MANIFEST") { Arity = ArgumentArity.ZeroOrOne };
        return new Command("inspect", "Display an image manifest, or manifest list")
            .WithAction(shell, [Insecure(), verbose, first, second], async (call, stop) =>
        {
            var (named, image) = (call.Get(first), call.Get(second));
            var isVerbose = call.Get(verbose);
            if (image is not null)
            {
                var listed = call.Draft(named).Manifests.FirstOrDefault(m => m.Source == Name(image)) ?? throw new CommandException(
                    $"manifest for image {image} does not exist in {named}");
                return await WriteAsync(shell, isVerbose ? Entry(listed) : Json(listed.Content ?? []));
            }

            if (call.Drafts().Find(Name(named)) is { } draft)
                return await WriteAsync(
                    shell, isVerbose ? new JsonArray([.. draft.Manifests.Select(Entry)]) : Json(ManifestIndex.Build(draft).Text));
            var manifest = await AskAsync(call, named, stop);
            var content = Json(manifest.Content ?? []);
            if (!isVerbose)
                return await WriteAsync(shell, content);
            if (content?["manifests"] is not JsonArray entries)
                return await WriteAsync(shell, Entry(manifest));
            // Each image of the list, with the platform that the list gives for it.
            var all = new JsonArray();
            foreach (var entry in entries)
            {
                var one = Entry(await AskAsync(call, $"{RegistryCalls.Name(named).FamiliarRepository}@{entry?["digest"]}", stop));
                one["Descriptor"] = entry?.DeepClone();
                all.Add(one);
            }

            return await WriteAsync(shell, all);
        });
    }

    private static Command Push(Shell shell)
    {
        var purge = Flags.Switch("--purge", "Remove the local manifest list after push", "-p");
        var list = Flags.One("MANIFEST_LIST");
        return new Command("push", "Push a manifest list to a repository")
            .WithAction(shell, [Insecure(), purge, list], async (call, stop) =>
        {
            var draft = call.Draft(call.Get(list));
            if (draft.Manifests.FirstOrDefault(m => m.Os.Length == 0 || m.Architecture.Length == 0) is { } incomplete)
                throw new CommandException($"manifest {incomplete.Source} must have an OS and Architecture to be pushed to a registry: set them with \"orch manifest annotate\"");
            var pushed = await call.Client.SendAsync<ManifestList, CreatedReply>(
                HttpMethod.Put, $"/orch/manifests/{EngineClient.Name(draft.Name)}", draft, stop, RegistryHeader.From(
                    await call.CredentialsAsync(draft.Name, stop)));
            await shell.Out.WriteLineAsync(pushed.Id);
            if (call.Get(purge))
                call.Drafts().Remove(draft.Name);
            return 0;
        });
    }

    private static Command Remove(Shell shell)
    {
        var lists = Flags.Several("MANIFEST_LIST");
        return new Command("rm", "Delete one or more manifest lists from local storage").WithAction(shell, [lists], (call, _) =>
        {
            foreach (var name in call.Get(lists))
                call.Drafts().Remove(call.Draft(name).Name);
            return Task.FromResult(0);
        });
    }

    /// <summary>The entry that <c>inspect --verbose</c> prints for an image.</summary>
    private static JsonNode Entry(ListedManifest manifest)
    {
        using var text = new MemoryStream();
        using (var writer = new Utf8JsonWriter(text))
            ManifestIndex.Write(writer, manifest);
        return new JsonObject
        {
            ["Ref"] = manifest.Source,
            ["Descriptor"] = Json(text.ToArray()),
            ["Raw"] = Convert.ToBase64String(manifest.Content ?? []),
            [manifest.MediaType.Contains("docker", StringComparison.Ordinal) ? "SchemaV2Manifest" : "OCIManifest"] = Json(
                manifest.Content ?? []),
        };
    }

    private static JsonNode? Json(byte[] text)
    {
        try
        {
            return JsonNode.Parse(text);
        }
        catch (JsonException e)
        {
            throw new CommandException($"the registry's manifest is not valid JSON: {e.Message}");
        }
    }

    private static async Task<int> WriteAsync(Shell shell, JsonNode? json)
    {
        using var text = new MemoryStream();
        using (var writer = new Utf8JsonWriter(
            text, new JsonWriterOptions
            {
                Indented = true, IndentCharacter = '\t', IndentSize = 1, Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
                NewLine = "\n",
            }))
            json?.WriteTo(writer);
        await shell.Out.WriteLineAsync(Encoding.UTF8.GetString(text.ToArray()));
        return 0;
    }
}
