using System.Text;

namespace Orchestrator.Shim;

/// <summary>
/// Writes to standard error, which the daemon has redirected to a file, and keeps that file small: it usually lies in memory. A full file
/// is copied and emptied, not renamed, so that whatever else the process writes to standard error stays in it. ConsoleLog calls it under a
/// lock.
/// </summary>
/// <param name="maxBytes">The length in bytes at which the file is emptied. Its former content is in <c>PATH.1</c>.</param>
internal sealed class SizeLimitedLog(TextWriter target, string path, long maxBytes) : TextWriter
{
    private long length = File.Exists(path) ? new FileInfo(path).Length : 0;

    public override Encoding Encoding => target.Encoding;

    public override void Write(char value) => Write(value.ToString());

    public override void Write(string? value)
    {
        target.Write(value);
        length += Encoding.GetByteCount(value ?? "");
        if (length < maxBytes || !File.Exists(path))
            return;
        length = 0;
        try
        {
            File.Copy(path, $"{path}.1", overwrite: true);
        }
        finally
        {
            using var file = File.OpenHandle(path, FileMode.Open, FileAccess.Write, FileShare.ReadWrite);
            RandomAccess.SetLength(file, 0);
        }
    }

    public override void Flush() => target.Flush();
}
