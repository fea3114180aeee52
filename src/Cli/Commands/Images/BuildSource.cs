using System.Net.Http.Headers;
using Orchestrator.Cli.Compose;
using Orchestrator.Files;
using Orchestrator.Files.Archives;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Streams;

namespace Orchestrator.Cli.Commands.Images;

/// <summary>The source of a build's files, and the request body that is sent to the daemon.</summary>
internal sealed record BuildSource
{
    private static readonly Dictionary<string, string> none = [];

    /// <summary>Null: the daemon fetches <see cref="Url"/>.</summary>
    public HttpContent? Body { get; private init; }

    /// <summary>Null: the files are not those of one folder.</summary>
    public ContextFingerprint? Fingerprint { get; private init; }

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
        var (name, text, outside) = build.DockerfileText is { } inline
            ? (source.Dockerfile, inline, null)
            : FindDockerfile(call, context, build.Dockerfile);
        var extras = text is null && secrets.Count == 0 && folders.Count == 0
            ? null
            : new BuildExtras { Dockerfile = text, Secrets = secrets, Folders = [.. folders.Keys] };
        if (!Directory.Exists(context))
            throw new CommandException($"unable to prepare context: there is no folder {context}");
        var others = folders.Values.Select(other => new ContextFolder(call.Shell, other) { Withheld = inputs.Withheld });
        var files = new ContextFolder(call.Shell, context, name, outside) { Withheld = inputs.Withheld };
        var body = new BuildContextArchive(files, extras, [.. others]) { Compresses = compresses };
        return source with { Dockerfile = name, Body = body, Fingerprint = body.Fingerprint(call.Now, stop) };
    }

    /// <summary>The path within the context. If the file is somewhere else, also its text and its path on this host.</summary>
    private static (string Name, string? Text, string? Outside) FindDockerfile(Invocation call, string context, string? given)
    {
        if (given is null)
            return ("Dockerfile", null, null);
        if (given == "-")
            return ("Dockerfile", ReadDockerfile(call.Shell.OpenInput(), "stdin"), null);
        var path = Path.GetFullPath(given, context);
        var name = Path.GetRelativePath(context, path).Replace(Path.DirectorySeparatorChar, '/');
        if (!name.StartsWith("../", StringComparison.Ordinal) && !Path.IsPathRooted(name))
            return (name, null, null);
        return File.Exists(path)
            ? (Path.GetFileName(path), ReadDockerfile(File.OpenRead(path), path), path)
            : throw new CommandException($"unable to prepare context: there is no {path}");
    }

    /// <summary>Reads the stream and closes it.</summary>
    private static string ReadDockerfile(Stream source, string name)
    {
        using var file = source;
        try
        {
            return BuildFile.Read(file, name);
        }
        catch (ImageException e)
        {
            throw new CommandException(e.Message);
        }
    }

    /// <summary>Standard input is an archive with the context, which is sent while it is read, or a Dockerfile alone.</summary>
    private static async Task<BuildSource> FromInputAsync(Invocation call, BuildSource source, CancellationToken stop)
    {
        var input = call.Shell.OpenInput();
        var head = new byte[TarHeader.BlockSize];
        head = head[..await input.ReadAtLeastAsync(head, head.Length, throwOnEndOfStream: false, stop)];
        var all = new PrefixedStream(head, input);
        var isUtf16 = head is [0xFF, 0xFE, ..] or [0xFE, 0xFF, ..]; // it has zeros, as an archive does
        if (isUtf16 || (head is not ([0x1f, 0x8b, ..] or [(byte)'B', (byte)'Z', (byte)'h', ..]) && !head.Contains((byte)0)))
        {
            var extras = ModelJson.Write(new BuildExtras { Dockerfile = ReadDockerfile(all, "stdin") });
            return source with { Body = Sent(new ByteArrayContent([.. extras, .. new byte[1024]]), extras.Length) }; // an empty archive
        }

        if (head.AsSpan().ContainsAnyExcept((byte)0))
            return source with { Body = Sent(new StreamContent(all), 0) };
        await all.DisposeAsync(); // an archive ends at its first block of zeros
        return source with { Body = Sent(new ByteArrayContent(head), 0) };
    }

    private static HttpContent Sent(HttpContent content, int extras)
    {
        content.Headers.ContentType = new MediaTypeHeaderValue("application/x-tar");
        if (extras > 0)
            content.Headers.Add(BuildExtras.Header, $"{extras}");
        return content;
    }
}
