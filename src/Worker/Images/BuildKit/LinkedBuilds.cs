using System.Security.Cryptography;
using Google.Protobuf;
using Orchestrator.Worker.Images.BuildKit.Messages;

namespace Orchestrator.Worker.Images.BuildKit;

/// <summary>
/// Builds that begin with the result of another build, as with <c>bake</c>. The client receives the result as a definition in BuildKit's
/// form, and sends it with the next build. orch's definitions only name the image.
/// </summary>
internal static class LinkedBuilds
{
    private const string Image = "docker-image://";

    /// <summary>The result of a build, for the client.</summary>
    internal static Definition FromImage(string imageId)
    {
        var source = new Operation { Source = new() { Identifier = Image + imageId } }.ToByteString();
        var digest = DigestOf(source);
        // The last operation only says which one is the result.
        var result = new Operation { Inputs = { new OperationInput { Digest = digest } } }.ToByteString();
        return new() { Operations = { source, result }, Metadata = { [digest] = new(), [DigestOf(result)] = new() } };
    }

    private static string DigestOf(ByteString operation) => "sha256:" + Convert.ToHexStringLower(SHA256.HashData(operation.Span));

    /// <summary>The images that the definitions name.</summary>
    internal static Dictionary<string, string> ImagesOf(IEnumerable<KeyValuePair<string, Definition>> inputs) => inputs
        .Select(i => KeyValuePair.Create(i.Key, i.Value.Operations.Select(o => Operation.Parser.ParseFrom(o).Source?.Identifier ?? "")
            .FirstOrDefault(s => s.StartsWith(Image, StringComparison.Ordinal))))
        .Where(i => i.Value is not null)
        .ToDictionary(i => i.Key, i => i.Value![Image.Length..], StringComparer.Ordinal);
}
