using Microsoft.Extensions.Logging;

namespace Orchestrator.Worker.Images.Repair;

internal static partial class RepairLog
{
    [LoggerMessage(1, LogLevel.Warning, "Layer {DiffId} of image {Image} was damaged, and has been repaired. Check the disk: {Damage}")]
    public static partial void LayerRepaired(this ILogger log, string diffId, string image, string damage);
}
