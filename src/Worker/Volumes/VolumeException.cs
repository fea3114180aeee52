using Orchestrator.Shared.Model;

namespace Orchestrator.Worker.Volumes;

/// <summary>The reason why a volume's operation was refused or failed.</summary>
public enum VolumeFault
{
    /// <summary>No volume has the name (404).</summary>
    NotFound,

    /// <summary>A container uses the volume, or a volume of the same name has other options (409).</summary>
    Conflict,

    /// <summary>The request is invalid (400).</summary>
    Invalid,

    /// <summary>The host could not do it (500).</summary>
    Failed,
}

/// <summary>A volume operation was refused or failed; the message is for the operator.</summary>
public sealed class VolumeException(VolumeFault fault, string message, Exception? inner = null) : Exception(message, inner)
{
    public VolumeFault Fault { get; } = fault;

    public IReadOnlyList<Problem> Problems { get; private init; } = [];

    internal static VolumeException NotFound(string name) => new(VolumeFault.NotFound, $"get {name}: no such volume");

    internal static VolumeException Invalid(IReadOnlyList<Problem> problems) =>
        new(VolumeFault.Invalid, string.Join("; ", problems.Select(p => p.Message))) { Problems = problems };

    /// <summary>Does the work. If the host cannot do it, the exception says what it was.</summary>
    internal static void Guard(string what, Action work)
    {
        try
        {
            work();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new VolumeException(VolumeFault.Failed, $"{what}: {e.Message}", e);
        }
    }
}
