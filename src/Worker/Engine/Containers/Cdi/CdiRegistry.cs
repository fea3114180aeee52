using Orchestrator.Linux;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Worker.Engine.Containers.Cdi;

/// <summary>The CDI files of this host. They are listed at each use, and parsed again when one has changed.</summary>
/// <param name="conditions">Receives the files that cannot be used.</param>
public sealed class CdiRegistry(IReadOnlyList<string> directories, NodeConditions conditions)
{
    private const long MaxFileBytes = 4 << 20;

    private readonly Lock guard = new();
    private List<Stamp> stamps = [];
    private CdiCatalog? catalog;

    /// <summary>In ascending priority.</summary>
    public static IReadOnlyList<string> DefaultDirectories { get; } = ["/etc/cdi", "/var/run/cdi"];

    internal IReadOnlyList<string> Directories => directories;

    internal CdiCatalog Read()
    {
        lock (guard)
        {
            var problems = new List<(string Path, string Problem)>();
            var found = directories.SelectMany((directory, priority) => List(directory, priority, problems)).ToList();
            if (catalog is not null && problems.Count == 0 && found.SequenceEqual(stamps))
                return catalog;
            var isListed = problems.Count == 0;
            var read = new CdiCatalog([.. found.Select(stamp => Load(stamp, problems)).OfType<CdiFile>()]);
            conditions.SetAll(
                ConditionTypes.CdiSpecInvalid,
                problems.Concat(read.Conflicts).Select(p => (p.Path, $"the CDI file {p.Path} cannot be used: {p.Problem}")));
            (stamps, catalog) = (found, isListed ? read : null);
            return read;
        }
    }

    /// <summary>The edits of the container's devices. A container without CDI devices causes no work.</summary>
    /// <exception cref="InvalidContainerException">This host does not have a requested device.</exception>
    internal IReadOnlyList<CdiEdits> Resolve(HostConfig host) =>
        host.DeviceRequests.Count > 0 || host.Devices.Any(device => CdiName.Parse(device.PathOnHost) is not null)
            ? Read().Resolve(host)
            : [];

    /// <summary>For a further process of a running container, which must also start after the container's CDI file is gone.</summary>
    internal IReadOnlyList<CdiEdits> ResolveIfPresent(HostConfig host)
    {
        try
        {
            return Resolve(host);
        }
        catch (InvalidContainerException)
        {
            return [];
        }
    }

    private static List<Stamp> List(string directory, int priority, List<(string, string)> problems)
    {
        try
        {
            return !Directory.Exists(directory) ? [] :
            [
                .. from path in Directory.GetFiles(directory).Order(StringComparer.Ordinal)
                   where Path.GetExtension(path) is ".json" or ".yaml" or ".yml"
                   let target = File.ResolveLinkTarget(path, returnFinalTarget: true)?.FullName ?? path
                   select new Stamp(path, priority, FileOps.Status(target)),
            ];
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            problems.Add((directory, error.Message));
            return [];
        }
    }

    private static CdiFile? Load(Stamp stamp, List<(string, string)> problems)
    {
        try
        {
            return stamp.Status is { Kind: FileKind.Regular, Size: <= MaxFileBytes }
                ? new(stamp.Path, stamp.Priority, CdiSpecParser.Parse(stamp.Path, File.ReadAllText(stamp.Path)))
                : throw new InvalidDataException($"it is not a regular file of at most {MaxFileBytes >> 20} MiB");
        }
        catch (Exception error) when (error is InvalidDataException or IOException or UnauthorizedAccessException)
        {
            problems.Add((stamp.Path, error.Message));
            return null;
        }
    }

    private sealed record Stamp(string Path, int Priority, FileStatus? Status);
}
