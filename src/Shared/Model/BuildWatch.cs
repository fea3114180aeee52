using System.Globalization;
using System.Text;

namespace Orchestrator.Shared.Model;

/// <summary>
/// A branch that the cluster builds or deploys whenever it moves. A config holds it, so it is replicated as every other object: the data
/// are the repository's URL, and the labels say what to do and how the last build went.
/// </summary>
public sealed record BuildWatch
{
    /// <summary>Marks the config as a watch, and holds the image's name.</summary>
    public const string Marker = Prefix + "tag";

    /// <summary>Begins the <see cref="State"/> of every run that has failed.</summary>
    public const string FailedTo = "failed to ";

    /// <summary>Begins the <see cref="State"/> of a run whose deploy has succeeded.</summary>
    public const string Deployed = "deployed";

    private const string Prefix = "orch.watch.";

    /// <summary>Begins the config's name.</summary>
    private const string ConfigPrefix = "watch-";

    public required string Name { get; init; }

    /// <summary><c>URL#BRANCH:FOLDER</c></summary>
    public required string Source { get; init; }

    /// <summary>The name that each new image gets; empty: see <see cref="IsOfStack"/>.</summary>
    public required string Tag { get; init; }

    /// <summary>The stack file in the folder, which is deployed after each build. Empty: none, or a stack watch's default files.</summary>
    public string Stack { get => field ?? ""; init; } = "";

    /// <summary>Whether the image is pushed to the registry in its name.</summary>
    public bool Push { get; init; }

    /// <summary>The commit that was built last, whether that went well or not; empty: none yet.</summary>
    public string Commit { get => field ?? ""; init; } = "";

    /// <summary>The id of the manager that is building; empty: none is.</summary>
    public string Builder { get => field ?? ""; init; } = "";

    /// <summary>The result of the build, in a few words.</summary>
    public string State { get => field ?? ""; init; } = "";

    /// <summary>The reason why the branch cannot be read now; empty: it can.</summary>
    public string Problem { get => field ?? ""; init; } = "";

    /// <summary>The time at which the state changed.</summary>
    public DateTimeOffset? At { get; init; }

    /// <summary>The last lines of what the last build printed.</summary>
    public string Log { get => field ?? ""; init; } = "";

    /// <summary>A stack watch only deploys its folder as the stack <see cref="Name"/>. That deploy builds what its file builds.</summary>
    public bool IsOfStack => Tag.Length == 0;

    public bool Deploys => IsOfStack || Stack.Length > 0;

    public bool HasFailed => State.StartsWith(FailedTo, StringComparison.Ordinal);

    /// <summary>Reads a config; null if it is not a watch.</summary>
    public static BuildWatch? FromConfig(ConfigSpec spec)
    {
        string Label(string name) => spec.Labels.GetValueOrDefault(Prefix + name, "");
        return !spec.Labels.ContainsKey(Marker) || !spec.Name.StartsWith(ConfigPrefix, StringComparison.Ordinal) ? null : new()
        {
            Name = spec.Name[ConfigPrefix.Length..], Source = Encoding.UTF8.GetString(spec.Data ?? []), Tag = Label("tag"),
            Stack = Label("stack"), Push = Label("push") == "true",
            Commit = Label("commit"), Builder = Label("builder"), State = Label("state"), Log = Label("log"), Problem = Label("problem"),
            At = DateTimeOffset.TryParse(Label("at"), CultureInfo.InvariantCulture, DateTimeStyles.RoundtripKind, out var at) ? at : null,
        };
    }

    /// <summary>The config that holds the watch.</summary>
    public ConfigSpec ToConfig() => new()
    {
        Name = ConfigNameOf(Name), Data = Encoding.UTF8.GetBytes(Source),
        Labels = new SortedDictionary<string, string>(StringComparer.Ordinal)
        {
            [Marker] = Tag, [Prefix + "stack"] = Stack, [Prefix + "push"] = Push ? "true" : "false", [Prefix + "commit"] = Commit,
            [Prefix + "builder"] = Builder, [Prefix + "state"] = State, [Prefix + "at"] = At?.ToString("O", CultureInfo.InvariantCulture)
                ?? "", [Prefix + "log"] = Log, [Prefix + "problem"] = Problem,
        },
    };

    /// <summary>A commit as <see cref="State"/> names it.</summary>
    public static string Shorten(string commit) => commit[..Math.Min(12, commit.Length)];

    public static string ConfigNameOf(string watch) => ConfigPrefix + watch;
}
