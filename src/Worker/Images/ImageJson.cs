using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Worker.Images;

/// <summary>JSON of images: null properties are left out, as Docker and the OCI specifications write them.</summary>
[JsonTypes(typeof(ImageDocument), typeof(ImageConfig), typeof(ProgressMessage), Options = JsonOptions.OmitNull)]
internal static partial class ImageJson
{
    /// <summary>One progress line with its newline.</summary>
    internal static byte[] Line(ProgressMessage message) =>
        [.. ProgressMessage.Write(message), (byte)'\n'];
}
