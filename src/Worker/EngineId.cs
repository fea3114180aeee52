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
        if (File.Exists(path) && Guid.TryParse(File.ReadAllText(path), out var known))
            return known.ToString();
        var drawn = Guid.NewGuid().ToString();
        AtomicFile.Replace(path, Encoding.ASCII.GetBytes(drawn));
        return drawn;
    }
}
