using System.Text.RegularExpressions;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Worker.Volumes.Plan;

/// <summary>Finds all problems of a volume request, so that they are reported together.</summary>
internal static partial class VolumeRequestPlan
{
    internal const string Local = "local";

    private const int MaxNameLength = 255;

    private static readonly string[] Known = ["type", "device", "o", "size"];

    internal static void Check(VolumeCreateRequest request, List<Problem> problems)
    {
        if (request.Name.Length > 0)
            CheckName(request.Name, "Name", problems);
        CheckOptions(request.Driver, request.DriverOpts, "DriverOpts", problems);
    }

    internal static bool IsName(string name) => name.Length <= MaxNameLength && NamePattern().IsMatch(name);

    internal static void CheckName(string name, string where, List<Problem> problems)
    {
        if (name.Length > MaxNameLength)
            problems.Add(
                new Problem(where, $"the volume name \"{name[..32]}…\" has {name.Length} characters; at most {MaxNameLength} are allowed"));
        else if (!IsName(name))
        {
            problems.Add(new Problem(
                where, $"\"{name}\" includes invalid characters for a local volume name, only \"[a-zA-Z0-9][a-zA-Z0-9_.-]\" are allowed. If you intended to pass a host directory, use absolute path"));
        }
    }

    /// <summary>Checks the options of the local driver. A plugin checks its own.</summary>
    internal static void CheckOptions(string? driver, IReadOnlyDictionary<string, string> options, string where, List<Problem> problems)
    {
        if (driver is not (null or "" or Local))
            return;
        foreach (var name in options.Keys.Where(n => !Known.Contains(n)))
            problems.Add(new Problem(where, $"invalid option: \"{name}\"; the local driver supports type, device and o"));
        if (options.ContainsKey("size"))
        {
            problems.Add(new Problem(
                where, "the option \"size\" cannot be enforced on a directory of the host: use type=tmpfs, device=tmpfs, o=size=…, or a device of that size"));
        }

        foreach (var (given, needed) in new[] { ("type", "device"), ("device", "type"), ("o", "device"), ("o", "type") })
        {
            if (options.ContainsKey(given) && string.IsNullOrEmpty(options.GetValueOrDefault(needed)))
                problems.Add(new Problem(where, $"missing required option: \"{needed}\", which \"{given}\" needs"));
        }
    }

    /// <summary>
    /// The reason why a request conflicts with the existing volume of its name; null: it accepts the volume as it is, as every request
    /// without driver and options does.
    /// </summary>
    internal static string? Conflict(VolumeCreateRequest request, StoredVolume there) =>
        request.Driver.Length > 0 && request.Driver != there.Driver
            ? $"create {request.Name}: conflict: volume name must be unique: driver '{there.Driver}' already has volume '{request.Name}'"
            : there.IsLocal ? Conflict(request, there.Options) : null;

    /// <summary>
    /// Whether a stack gives its own volume another device, or other options for it. The volume's folder is only a mount point, so no data
    /// is lost with the former options.
    /// </summary>
    internal static bool ChangesDevice(VolumeCreateRequest request, StoredVolume there)
    {
        var stack = request.Labels.GetValueOrDefault(StackSpec.NamespaceLabel);
        var isOwn = stack is not null && stack == there.Labels.GetValueOrDefault(StackSpec.NamespaceLabel);
        var hasDevice = there is { IsLocal: true, IsDirectory: false, Owner: null };
        var wantsDevice = request.Driver is "" or Local && DeviceMountPlan.FromOptions(request.DriverOpts) is not null;
        return isOwn && hasDevice && wantsDevice && !Same(there.Options, request.DriverOpts);
    }

    private static string? Conflict(VolumeCreateRequest request, IReadOnlyDictionary<string, string> existing) =>
        request.DriverOpts.Count == 0 || Same(existing, request.DriverOpts)
        ? null
        : $"create {request.Name}: conflict: volume name must be unique: the existing volume has other options "
            + $"({Words(existing)}, not {Words(request.DriverOpts)}). To use the new options, give the volume another name";

    private static bool Same(IReadOnlyDictionary<string, string> a, IReadOnlyDictionary<string, string> b) =>
        a.Count == b.Count && a.All(o => b.TryGetValue(o.Key, out var other) && other == o.Value);

    private static string Words(IReadOnlyDictionary<string, string> options) => options.Count == 0
        ? "none"
        : string.Join(' ', options.OrderBy(o => o.Key, StringComparer.Ordinal).Select(o => $"{o.Key}={o.Value}"));

    [GeneratedRegex(@"^[a-zA-Z0-9][a-zA-Z0-9_.-]+\z", RegexOptions.CultureInvariant)]
    private static partial Regex NamePattern();
}
