using System.Globalization;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Validation;
using Orchestrator.Worker.Images.Build.Dockerfile;

namespace Orchestrator.Worker.Images.Build.Mounts;

/// <summary>The type of a <c>RUN --mount</c>.</summary>
internal enum RunMountKind
{
    Bind,
    Cache,
    Tmpfs,
    Secret,
    Ssh,
}

/// <summary>The sharing mode of a cache mount among concurrent steps.</summary>
internal enum CacheSharing
{
    Shared,

    /// <summary>A second step gets another cache.</summary>
    Private,

    /// <summary>A second step waits.</summary>
    Locked,
}

/// <summary>One <c>RUN --mount</c>, after substitution.</summary>
internal sealed record RunMount
{
    private static readonly string[] keys =
    [
        "type", "from", "source", "src", "target", "dst", "destination", "readonly", "ro", "readwrite", "rw", "id", "sharing", "required",
        "size", "mode", "uid", "gid", "env",
    ];

    public RunMountKind Kind { get; init; } = RunMountKind.Bind;

    /// <summary>A stage, a named context or an image; empty: the build context, or nothing for a cache.</summary>
    public string From { get; init; } = "";

    public string Source { get; init; } = "";
    public string Target { get; init; } = "";
    public bool ReadOnly { get; init; }
    public string Id { get; init; } = "";
    public CacheSharing Sharing { get; init; }
    public bool Required { get; init; }

    /// <summary>Bytes of a tmpfs; 0: no limit of its own.</summary>
    public long Size { get; init; }

    public uint? Mode { get; init; }
    public uint? Uid { get; init; }
    public uint? Gid { get; init; }

    /// <summary>The variable that holds the secret; null: a file holds it.</summary>
    public string? Variable { get; init; }

    /// <summary>The name of the secret or agent: as BuildKit, <c>id</c>, or the source, or the last part of the target.</summary>
    internal string GivenName =>
        Id.Length > 0 ? Id : Source.Length > 0 ? Source : Kind == RunMountKind.Ssh ? "default" : Path.GetFileName(Target.TrimEnd('/'));

    /// <summary>The stage or image after <c>from=</c>, which has no variables.</summary>
    internal static string? FromOf(string text) =>
        CsvField.Split(text).Find(f => f.Key.Equals("from", StringComparison.OrdinalIgnoreCase))?.Value;

    /// <exception cref="FormatException">An option is unknown, has a wrong value, or does not belong to this kind of mount.</exception>
    internal static RunMount Parse(string text)
    {
        var fields = CsvField.Split(text).ConvertAll(f => (Key: f.Key.Trim().ToLowerInvariant(), f.Value));
        var kind = fields.Find(f => f.Key == "type").Value is { } type
            ? Enum.TryParse<RunMountKind>(type, ignoreCase: true, out var known) && !char.IsAsciiDigit(type[0])
                ? known
                : throw new FormatException(
                    $"unsupported mount type \"{type}\"{DockerfileSuggestions.Suggest(type, ["bind", "cache", "tmpfs", "secret", "ssh"])}")
            : RunMountKind.Bind;
        var mount = fields.Aggregate(new RunMount { Kind = kind, ReadOnly = kind is not (RunMountKind.Cache or RunMountKind.Tmpfs) },
            (m, f) => m.With(f.Key, f.Value));
        mount.Check(fields.ConvertAll(f => f.Key));
        return mount;
    }

    /// <summary>The same mount with its absolute target. A target that is missing or relative belongs to the working directory.</summary>
    /// <exception cref="FormatException">The target would hide the whole root.</exception>
    internal RunMount In(string workingDir)
    {
        if (Target.Length == 0 && Kind is RunMountKind.Secret or RunMountKind.Ssh)
            return this;
        var target = ConfigChanges.Join(workingDir, Target);
        return target == "/"
            ? throw new FormatException($"invalid mount target \"{Target}\" in the working directory {workingDir}")
            : this with { Target = target };
    }

    private RunMount With(string key, string? value)
    {
        FormatException Wrong() => new($"invalid value for {key}: {value}");
        string Text() => value ?? throw new FormatException($"invalid field '{key}' must be a key=value pair");
        bool Flag() => value is null or "1" || (value != "0" && (bool.TryParse(value, out var on) ? on : throw Wrong()));
        uint Integer() => uint.TryParse(Text(), NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : throw Wrong();
        return key switch
        {
            "type" => this,
            "from" => this with { From = Text() },
            "source" or "src" => this with { Source = Text() },
            "target" or "dst" or "destination" => this with { Target = Text() },
            "readonly" or "ro" => this with { ReadOnly = Flag() },
            "readwrite" or "rw" => this with { ReadOnly = !Flag() },
            "id" => this with { Id = Text() },
            "sharing" =>
                this with { Sharing = Enum.TryParse<CacheSharing>(Text(), ignoreCase: true, out var sharing) ? sharing : throw Wrong() },
            "required" => this with { Required = Flag() },
            "size" => this with { Size = LogOptions.Size(Text()) ?? throw Wrong() },
            "mode" => this with { Mode = ChmodParser.Octal(Text()) ?? throw Wrong() },
            "uid" => this with { Uid = Integer() },
            "gid" => this with { Gid = Integer() },
            "env" => this with { Variable = Text() },
            _ => throw new FormatException($"unexpected key '{key}' in a mount{DockerfileSuggestions.Suggest(key, keys)}"),
        };
    }

    private void Check(List<string> given)
    {
        void Refuse(bool wrong, params ReadOnlySpan<string> names)
        {
            foreach (var name in names)
            {
                if (wrong && given.Contains(name))
                    throw new FormatException($"unexpected key '{name}' for mount type '{Kind.ToString().ToLowerInvariant()}'");
            }
        }

        var isGiven = Kind is RunMountKind.Secret or RunMountKind.Ssh;
        Refuse(!isGiven, "required");
        Refuse(Kind != RunMountKind.Secret, "env");
        Refuse(Kind != RunMountKind.Tmpfs, "size");
        Refuse(Kind != RunMountKind.Cache, "sharing");
        Refuse(Kind is not (RunMountKind.Bind or RunMountKind.Cache), "from");
        Refuse(Kind is RunMountKind.Bind or RunMountKind.Tmpfs, "mode", "uid", "gid");
        if (Target.StartsWith('/') && Target.Trim('/', '.').Length == 0)
            throw new FormatException($"invalid mount target \"{Target}\"");
        if (Kind == RunMountKind.Secret && GivenName.Length == 0)
            throw new FormatException("invalid secret mount. one of source, target required");
        if (Kind == RunMountKind.Secret && Source.Length > 0 && Id.Length > 0)
            throw new FormatException("both source and id can't be set");
    }
}
