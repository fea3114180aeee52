using System.Net.Http.Headers;
using Orchestrator.Cli.Compose;
using Orchestrator.Shared.Model;

namespace Orchestrator.Cli.Commands.Images;

/// <summary>Where the files of a build come from, and what is sent to the daemon.</summary>
internal sealed record BuildSource
{
    private static readonly Dictionary<string, string> none = [];

    /// <summary>Null: the daemon fetches <see cref="Url"/>.</summary>
    public HttpContent? Body { get; private init; }

    /// <summary>Null: the files are not those of one folder.</summary>
    public ContextGlance? Glance { get; private init; }

    public string? Url { get; private init; }
    public required string Dockerfile { get; init; }

    /// <summary>Named contexts that the daemon fetches.</summary>
    public IReadOnlyDictionary<string, string> Contexts { get; private init; } = none;

    /// <summary>Sockets of SSH agents.</summary>
    public IReadOnlyDictionary<string, string> Agents { get; private init; } = none;

    /// <param name="build">Its Dockerfile is relative to its context.</param>
    internal static async Task<BuildSource> FindAsync(
        Invocation call, ComposeBuild build, BuildInputs inputs, bool compresses, CancellationToken stop)
    {
        var (secrets, folders) = (inputs.Secrets, inputs.Folders);
        var source = new BuildSource { Dockerfile = build.Dockerfile ?? "Dockerfile", Contexts = inputs.Urls, Agents = inputs.Agents };
        var isUrl = ComposeBuild.IsUrl(build.Context);
        if ((isUrl || build.Context == "-") && (secrets.Count > 0 || folders.Count > 0))
            throw new CommandException("--secret and a folder as --build-context or --cache-from need a folder as the build context");
        if (isUrl)
            return source with { Url = build.Context };
        if (build.Context == "-")
            return build.Dockerfile == "-"
                ? throw new CommandException("invalid argument: can't use stdin for both build context and dockerfile")
                : await FromInputAsync(call, source, stop);

        var context = Path.GetFullPath(build.Context, call.Shell.Folder);
        var (name, text) = build.DockerfileText is { } inline
            ? (source.Dockerfile, inline)
            : await DockerfileAsync(call, context, build.Dockerfile, stop);
        var extras = text is null && secrets.Count == 0 && folders.Count == 0
            ? null
            : new BuildExtras { Dockerfile = text, Secrets = secrets, Folders = [.. folders.Keys] };
        var body = new BuildContext(context, name, extras, [.. folders.Values]) { Compresses = compresses };
        return source with { Dockerfile = name, Body = body, Glance = body.Glance(call.Now, stop) };
    }

    /// <summary>The path within the context, and the text if the file is somewhere else.</summary>
    private static async Task<(string Name, string? Text)> DockerfileAsync(
        Invocation call, string context, string? given, CancellationToken stop)
    {
        if (given is null)
            return ("Dockerfile", null);
        if (given == "-")
            return ("Dockerfile", await new StreamReader(call.Shell.OpenInput()).ReadToEndAsync(stop));
        var path = Path.GetFullPath(given, context);
        var name = Path.GetRelativePath(context, path);
        if (!name.StartsWith("../", StringComparison.Ordinal) && !Path.IsPathRooted(name))
            return (name, null);
        return File.Exists(path)
            ? (Path.GetFileName(path), await File.ReadAllTextAsync(path, stop))
            : throw new CommandException($"unable to prepare context: there is no {path}");
    }

    /// <summary>Standard input is an archive with the context, or a Dockerfile alone.</summary>
    private static async Task<BuildSource> FromInputAsync(Invocation call, BuildSource source, CancellationToken stop)
    {
        var input = new MemoryStream();
        await using (var given = call.Shell.OpenInput())
            await given.CopyToAsync(input, stop);
        var bytes = input.ToArray();
        var isText = bytes.AsSpan(0, Math.Min(bytes.Length, 512)).IndexOf((byte)0) < 0
            && !bytes.AsSpan().StartsWith((ReadOnlySpan<byte>)[0x1f, 0x8b]) && !bytes.AsSpan().StartsWith("BZh"u8);
        if (isText)
        {
            var extras = ModelJson.Write(new BuildExtras { Dockerfile = System.Text.Encoding.UTF8.GetString(bytes) });
            bytes = [.. extras, .. new byte[1024]]; // an empty archive
            return source with { Body = Sent(bytes, extras.Length) };
        }
        return source with { Body = Sent(bytes, 0) };
    }

    private static ByteArrayContent Sent(byte[] bytes, int extras)
    {
        var content = new ByteArrayContent(bytes);
        content.Headers.ContentType = new MediaTypeHeaderValue("application/x-tar");
        if (extras > 0)
            content.Headers.Add(BuildExtras.Header, $"{extras}");
        return content;
    }
}
