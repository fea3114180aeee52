namespace Orchestrator.Tests.Histories.Model;

/// <summary>The oracle for a deploy's inputs outside of the checkout: a stored variable, and the tag of the database's image.</summary>
internal sealed class InputModel
{
    /// <summary>Begins every value of the stored variable. The number of the step that stored it follows.</summary>
    internal const string SecretPrefix = "hush-hush-";

    /// <summary>The value of the last deploy that succeeded, by service. No later container has an older one.</summary>
    private Dictionary<string, int> deployedSecrets = [];
    private readonly HashSet<int> failedVersions = [];

    /// <summary>The image that the database must run; null while the last command leaves that open.</summary>
    private int? expectedImage;

    /// <summary>The last deploy that has made a version without a new release. Only a rollback right after it gives values back.</summary>
    private (int Earlier, int Made, Dictionary<string, int> Secrets)? valueDeploy;

    internal int Secret { get; set; }

    /// <summary>Called before <see cref="RecordDeploy"/>.</summary>
    internal void RecordVersionOfSameRelease(int earlier, int made) => valueDeploy = (earlier, made, new(deployedSecrets));

    /// <summary>The number of the step that last moved the tag.</summary>
    internal int Tag { get; set; }

    /// <param name="services">Those that the deploy was given.</param>
    /// <param name="pulls">It had <c>--pull</c>.</param>
    internal Violation? RecordDeploy(Project project, IReadOnlyCollection<string> services, bool pulls, bool isRegistryAway)
    {
        foreach (var service in services)
            deployedSecrets[service] = Secret;
        if (!project.HasDatabaseImage || !services.Contains("db"))
        {
            Forget();
            return null;
        }

        if (pulls && isRegistryAway)
            return new("exit:pull", "a deploy with --pull has succeeded without the registry");
        // A script's deploy leaves the image of a service with data as it is.
        var keepsImage = isRegistryAway || (!pulls && (project.PinsImages || project.MountsOf("db").Any()));
        expectedImage = keepsImage ? expectedImage : Tag;
        return null;
    }

    /// <summary>After a command that may leave the database at any of its images.</summary>
    internal void Forget() => expectedImage = null;

    internal void RecordFailedVersion(int number) => failedVersions.Add(number);

    /// <param name="present">The stack's version before the rollback.</param>
    internal Violation? RecordRollback(int? number, int? present)
    {
        if (valueDeploy is var (earlier, made, secrets) && (earlier, made) == (number, present))
            deployedSecrets = secrets;
        Forget();
        return number is { } target && failedVersions.Contains(target) ? new("H:target", $"version {target} has failed") : null;
    }

    internal void RecordRemoval()
    {
        failedVersions.Clear();
        valueDeploy = null;
        Forget();
    }

    internal Violation? Judge(Observation seen)
    {
        if (seen.Secret < deployedSecrets.GetValueOrDefault(seen.Service))
            return new("F:value", $"{seen.Service} has the stored value of step {seen.Secret}, which a deploy has replaced");
        var hasOtherImage = seen.Service == "db" && expectedImage is not null && seen.Image != expectedImage;
        return hasOtherImage ? new("G:image", $"db runs the image of step {seen.Image}, instead of that of step {expectedImage}") : null;
    }

    internal void Accept(IEnumerable<Observation> observations) =>
        expectedImage = observations.FirstOrDefault(seen => seen.Service == "db")?.Image;

    internal static Violation? JudgeOutput(ShellResult result) =>
        (result.Output + result.Error).Contains(SecretPrefix, StringComparison.Ordinal) ? new("F:shown", "it prints the value") : null;
}
