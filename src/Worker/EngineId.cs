using System.Text;
using Orchestrator.Shared.Hosting;

namespace Orchestrator.Worker;

/// <summary>
/// The engine's ID in <c>info</c> and in events. It is drawn at the first start and kept in the data root, so no two hosts have the same.
/// </summary>
internal static class EngineId
{
    internal static string LoadOrCreate(string dataRoot)
    {
        var path = Path.Combine(dataRoot, "engine-id");
        // An operator may bring the ID of Docker's engine along, and older ones are not UUIDs.
        if (File.Exists(path) && File.ReadAllText(path).Trim() is { Length: > 0 and <= 128 } known
            && known.All(c => char.IsAsciiLetterOrDigit(c) || c is '-' or ':'))
            return known;
        var drawn = Guid.NewGuid().ToString();
        AtomicFile.Replace(path, Encoding.ASCII.GetBytes(drawn));
        return drawn;
    }
}
