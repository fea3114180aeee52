using System.Collections.Immutable;
using Versions = System.Collections.Immutable.ImmutableDictionary<
    string, System.Collections.Immutable.ImmutableList<Orchestrator.Tests.Histories.Model.Project>>;

namespace Orchestrator.Tests.Histories.Model;

/// <summary>
/// The oracle: the versions of the project that each service may run, and the commands that may fail. It uses no code of orch, and takes
/// from orch only exit codes, the numbers of versions, and whether an output names a file.
/// </summary>
internal sealed class StackModel
{
    private static readonly string[] Servers = ["db", "web", "worker"];
    private static readonly Versions Undeployed = Servers.ToImmutableDictionary(name => name, _ => ImmutableList.Create(Project.None));

    private readonly Dictionary<int, Versions> numbered = [];

    /// <summary>A service has more than one where the manual leaves the result open, as after a deploy that paused.</summary>
    private Versions allowed = Undeployed;
    private Versions lastWorked = Undeployed;
    private int? rolledBackRelease;

    /// <summary>The edits of code that the last command had to deliver, because it succeeded and did not name them.</summary>
    private KeyValuePair<string, string>[] unnamedEdits = [];

    internal FileModel Files { get; } = new();

    /// <summary>The project of the last deploy that succeeded.</summary>
    internal Project Deployed { get; private set; } = Project.None;

    internal bool IsRegistryAway { get; set; }

    /// <summary>The services that must have a container.</summary>
    internal IEnumerable<string> Running => Servers.Where(service => Holds(service, _ => true));

    /// <summary>The service must run, and the claim is true of every version that it may have.</summary>
    internal bool Holds(string service, Predicate<Project> claim) => allowed[service].TrueForAll(one => one.Runs(service) && claim(one));

    /// <summary>Whether the services of a deploy may have this release already.</summary>
    /// <param name="only">The service of <c>--only</c>.</param>
    internal bool MayRun(int release, string? only) => Running.Where(service => (only ?? service) == service)
        .All(service => allowed[service].Exists(version => version.Release == release));

    internal bool MustFailOver()
    {
        var hasCopies = Running.All(service => Holds(service, version => version.HasCopies));
        return !IsRegistryAway && (hasCopies || !Files.Written.Any());
    }

    internal void RecordWrite(string path, string content) =>
        Files.RecordWrite(path, content, allowed[Targets.Writer(Targets.FromPath(path))]);

    /// <summary>From now on the site's folder counts as data. Only the plain folder has its content, so one name stands for all.</summary>
    /// <param name="migrating">The version whose migration writes; null if the application does.</param>
    internal void RecordSiteWrite(Project? migrating = null) =>
        Files.RecordWrite($"{Targets.Site}/*", "", allowed["web"].Append(migrating ?? Project.None).Where(version => version.HasSite));

    /// <summary>Takes the number that the stack gives its present version.</summary>
    internal void RecordNumber(int number) => numbered[number] = allowed;

    internal void RecordRemoval() => allowed = lastWorked = Undeployed;

    /// <param name="only">The service of <c>--only</c>.</param>
    internal Violation? RecordDeploy(Project project, string? only, ShellResult result)
    {
        if (result.ExitCode != 0)
            return RecordFailedDeploy(project, only);
        if (project.Broken is { } broken)
            return new("exit:deploy", $"the deploy has succeeded although {broken} fails");

        string[] chosen = only is null ? Servers : [only];
        Files.RecordDeploy(project, [.. chosen.SelectMany(project.MountsOf)]);
        foreach (var service in chosen)
            allowed = allowed.SetItem(service, [project]);
        if (only is not null)
        {
            AllowOwnCode(project);
            AllowSharedCode(project);
            AllowPreparedDatabase(project);
        }

        var edits = project.MountedFiles.Except(Deployed.MountedFiles).Where(file => Targets.FromPath(file.Key) == Targets.Code)
            .Where(file => Files.Data.GetValueOrDefault(file.Key)?.Replaced != file.Value); // a failed deploy may have delivered it
        unnamedEdits = [.. edits.Where(file => !(result.Output + result.Error).Contains(file.Key.Split('/')[1], StringComparison.Ordinal))];
        (Deployed, lastWorked) = (project, allowed);
        return null;
    }

    /// <param name="number">The version to which the command says that it goes; null if it was refused.</param>
    internal Violation? RecordRollback(int? number, ShellResult result)
    {
        var target = number is { } known ? WithPresentSettings(numbered[known]) : allowed;
        foreach (var version in number is null ? [] : target.Values.SelectMany(versions => versions))
            Files.RecordRollback(version);
        if (result.ExitCode == 0)
        {
            allowed = lastWorked = target;
            return null;
        }

        var isBroken = number is not null && target["worker"].Exists(version => version.Broken is not null);
        var isGuarded = Deployed.IsProtected || !Files.Data.IsEmpty;
        foreach (var service in Servers)
            Allow(service, target[service]);
        return isBroken || isGuarded || IsRegistryAway ? null : new("E:rollback", "the rollback has failed, and the stack has no data");
    }

    internal Violation? Judge(Observation seen)
    {
        var verdicts = allowed[seen.Service].Where(version => version.Release == seen.Release)
            .Select(version => Files.Judge(version, seen).FirstOrDefault()).ToList();
        if (verdicts.Count == 0)
        {
            return seen.Release == rolledBackRelease
                ? new("E:rollback", $"{seen.Service} stays at the failed release, although it has written nothing")
                : new("C:release", $"{seen.Service} runs release {seen.Release}");
        }

        if (!verdicts.Contains(null))
            return verdicts[0];
        return unnamedEdits.Where(edit => seen.Service == "web" && seen.Files.GetValueOrDefault(edit.Key) != edit.Value)
            .Select(edit => new Violation("exit:src", $"the deploy has neither delivered nor named {edit.Key}")).FirstOrDefault();
    }

    /// <summary>Ends a step whose observations broke no rule.</summary>
    internal void Accept(IEnumerable<Observation> observations)
    {
        unnamedEdits = [];
        foreach (var seen in observations)
            Files.Accept(seen);
    }

    private Violation? RecordFailedDeploy(Project project, string? only)
    {
        Files.RecordDeploy(project, []);

        // The migration depends on the database, which such a deploy does not start.
        var lacksDatabase = project.Services.IsSupersetOf(["migrate", "db"]) && !Running.Contains("db");
        if (only is not null && lacksDatabase)
            return null;

        // The worker shares a volume with the web service, and the two must agree on its settings.
        var hasOtherSettings = (project.HasBackups, project.HasCopies) != (Deployed.HasBackups, Deployed.HasCopies);
        if (only is not null && hasOtherSettings && Running.Contains("worker"))
            return null;

        // A backup that would leave out a node's path is refused.
        if (project.HasBackups && project.Mounts.Values.Any(mount => mount is { Kind: SourceKind.NodePath, Follows: false }))
            return null;

        var lacksImage = IsRegistryAway && project.HasDatabaseImage;
        if (project.Broken is null && !lacksImage)
            return Files.Endangers(project) ? null : new("E:deploy", "the deploy has failed, and endangers no data");

        if (project.Broken == "migrate")
        {
            AllowPreparedDatabase(project);
            return null;
        }

        // By its depends_on, a new task of the worker waits for a database that has never got its image.
        if (lacksImage && !Running.Contains("db"))
            Allow("worker", [project with { Broken = "worker" }]);

        // An automatic rollback spares a service that has written data, because its old version may be unable to read that.
        var rollsBack = project.RollsBack && lastWorked != Undeployed;
        rolledBackRelease = rollsBack ? project.Release : null;
        foreach (var service in Servers)
        {
            Allow(service, rollsBack ? lastWorked[service] : []);
            if (!rollsBack || project.MountsOf(service).Any(mount => Files.IsWritten(mount.Target)))
                Allow(service, [project]);
        }

        return null;
    }

    /// <summary>A rollback takes back code, and keeps the backups and copies that every version in use has.</summary>
    private Versions WithPresentSettings(Versions target) => target.ToImmutableDictionary(service => service.Key, service => service.Value
        .ConvertAll(version => version with
        {
            HasBackups = allowed[service.Key].TrueForAll(present => present.HasBackups),
            HasCopies = allowed[service.Key].TrueForAll(present => present.HasCopies),
        }));

    /// <summary>A deploy updates the database before it runs the migration.</summary>
    private void AllowPreparedDatabase(Project project) => Allow("db", project.Services.Contains("migrate") ? [project] : []);

    /// <summary>Services that may write one folder see the same files, also if only one of them is deployed.</summary>
    private void AllowSharedCode(Project project) => Allow("worker", allowed["worker"]
        .Where(version => version.CanWrite(Targets.Code) || Files.IsWritten(Targets.Code))
        .Select(version => version with { Files = project.Files }));

    /// <summary>A worker that is left out keeps a source without data, or its read-only files.</summary>
    private void AllowOwnCode(Project project) => Allow("worker",
        from version in allowed["worker"]
        where !Files.IsWritten(Targets.Code)
        from own in version.MountsOf("worker")
        where own.IsReadOnly || !DataSources.Means(project, project.Mounts[Targets.Code], (version, own))
        select version with { HasOwnCode = true });

    private void Allow(string service, IEnumerable<Project> versions) =>
        allowed = allowed.SetItem(service, [.. allowed[service].Union(versions)]);
}
