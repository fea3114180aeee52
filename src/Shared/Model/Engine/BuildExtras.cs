namespace Orchestrator.Shared.Model.Engine;

/// <summary>
/// The inputs of a build for which Docker's API has no field. They are JSON in front of the context's archive, and the header
/// <see cref="Header"/> has its length. So secrets are in no address and no log.
/// </summary>
public sealed record BuildExtras
{
    private static readonly IReadOnlyDictionary<string, byte[]> none = new Dictionary<string, byte[]>();

    public const string Header = "X-Orch-Build-Extras";
    public const int MaxBytes = 16 << 20;

    /// <summary>The parameter of a build with the client's name for exactly the files that it sends, or sent before.</summary>
    public const string Mark = "contextmark";

    /// <summary>The parameter of a deploy's build. Its value is empty.</summary>
    public const string ForDeploy = "deploy";

    /// <summary>The deploy has made up the tags, or they are a preview's. It is empty, like <see cref="ForDeploy"/>.</summary>
    public const string DisposableTags = "disposable";

    /// <summary>The deploy is a preview's. It is empty, like <see cref="ForDeploy"/>.</summary>
    public const string ForPreview = "preview";

    /// <summary>Values by the name that <c>RUN --mount=type=secret,id=NAME</c> uses.</summary>
    public IReadOnlyDictionary<string, byte[]> Secrets { get; init => field = value ?? none; } = none;

    /// <summary>A Dockerfile that is not in the context; null: the context has it.</summary>
    public string? Dockerfile { get; init; }

    /// <summary>
    /// Names of further folders in the archive. If there are any, every name in the archive begins with the number of its folder: 0 is the
    /// context, 1 the first of these.
    /// </summary>
    public IReadOnlyList<string> Folders { get; init => field = value ?? []; } = [];

    public override string ToString() => $"{Secrets.Count} secrets, {Folders.Count} folders";
}
