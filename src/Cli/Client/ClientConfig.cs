using System.Buffers;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Streams;

namespace Orchestrator.Cli.Client;

/// <summary>Docker's folder for a user's settings, which docker uses too: <c>config.json</c>, and the contexts.</summary>
internal sealed class ClientConfig(string folder)
{
    private const string CurrentContextKey = "currentContext";

    /// <summary>The folder of <c>--config</c>, of DOCKER_CONFIG, or <c>~/.docker</c>.</summary>
    internal static ClientConfig Create(IReadOnlyDictionary<string, string> environment, string? flag = null) => new(
        !string.IsNullOrEmpty(flag) ? flag
        : environment.GetValueOrDefault("DOCKER_CONFIG") is { Length: > 0 } folder ? folder
        : Path.Combine(HomeOf(environment), ".docker"))
    {
        Credentials = environment.GetValueOrDefault(Registries.RegistryLogins.Variable),
    };

    internal static string HomeOf(IReadOnlyDictionary<string, string> environment) =>
        environment.GetValueOrDefault(OperatingSystem.IsWindows() ? "USERPROFILE" : "HOME") ?? "/";

    /// <summary>The text of DOCKER_AUTH_CONFIG; null: it is not set.</summary>
    internal string? Credentials { get; init; }

    internal string Folder => folder;

    internal string FilePath => Path.Combine(folder, "config.json");

    /// <summary>A file of its own, because docker drops the keys of <c>config.json</c> that it does not know.</summary>
    internal string OwnContextPath => Path.Combine(folder, "orch-context");

    /// <summary>The context that <c>orch context use</c> or <c>orch setup</c> has chosen; null if neither has run.</summary>
    internal string? OwnContext =>
        File.Exists(OwnContextPath) && InputFile.ReadText(OwnContextPath).Trim() is { Length: > 0 } name ? name : null;

    /// <summary>Docker's current context; null: the default one.</summary>
    internal string? DockerContext => Text(CurrentContextKey);

    /// <summary>A setting that is a text; null: it is not set, or empty.</summary>
    /// <exception cref="InvalidDataException">The file is not valid JSON, or the setting is not a text.</exception>
    internal string? Text(string setting) => ReadIfContains(setting)?[setting] switch
    {
        null => null,
        JsonValue value when value.TryGetValue<string>(out var text) => text.Length > 0 ? text : null,
        _ => throw new InvalidDataException($"{FilePath}: {setting} must be a string"),
    };

    internal void SetOwnContext(string name)
    {
        PrivateFiles.CreateDirectory(folder);
        AtomicFile.Replace(OwnContextPath, System.Text.Encoding.UTF8.GetBytes($"{name}\n"), suffix: $".{Environment.ProcessId}.new");
    }

    internal void SetDockerContext(string? name)
    {
        if (DockerContext == name)
            return;
        var config = Read();
        if (name is null)
            config.Remove(CurrentContextKey);
        else
            config[CurrentContextKey] = name;
        Write(config);
    }

    /// <exception cref="InvalidDataException">The file is not valid JSON.</exception>
    internal JsonObject Read() => ReadIfContains("") ?? [];

    /// <summary>
    /// Replaces the file atomically, with all its settings. Only its owner can read it, because it may contain passwords.
    /// </summary>
    internal void Write(JsonObject config)
    {
        PrivateFiles.CreateDirectory(folder);
        // If the file is a symbolic link, keep the link and replace its target.
        var target = File.Exists(FilePath) && File.ResolveLinkTarget(FilePath, returnFinalTarget: true) is { } linked
            ? linked.FullName
            : FilePath;
        var text = new ArrayBufferWriter<byte>();
        using (var json = new Utf8JsonWriter(
            text, new JsonWriterOptions
            {
                Indented = true, IndentCharacter = '\t', IndentSize = 1, Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
                NewLine = "\n",
            }))
            config.WriteTo(json);
        AtomicFile.Replace(target, text.WrittenSpan, AtomicFile.OwnerOnly, $".{Environment.ProcessId}.new");
    }

    /// <summary>
    /// Null if there is no file, or if it does not contain the word: most commands then need no JSON reader here, which takes time to load.
    /// </summary>
    private JsonObject? ReadIfContains(string word)
    {
        if (!File.Exists(FilePath))
            return null;
        var text = InputFile.ReadText(FilePath);
        if (!text.Contains(word, StringComparison.Ordinal))
            return null;
        try
        {
            return JsonNode.Parse(text) as JsonObject;
        }
        catch (JsonException e)
        {
            throw new InvalidDataException($"{FilePath} is not valid JSON: {e.Message}", e);
        }
    }
}
