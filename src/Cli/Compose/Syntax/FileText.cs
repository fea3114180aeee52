using Orchestrator.Shared.Streams;

namespace Orchestrator.Cli.Compose.Syntax;

/// <summary>Reads stack files and env files, up to their limit.</summary>
internal static class FileText
{
    /// <summary>No stack file or env file is that long. A longer file was probably named by mistake.</summary>
    internal const int MaxBytes = 4 * 1024 * 1024;

    /// <summary>Reads at most one byte past the size limit, so that <see cref="Read"/> can refuse a larger file.</summary>
    internal static byte[] Bytes(Stream stream) => InputFile.ReadUpTo(stream, MaxBytes + 1);

    /// <summary>The text, or null after adding the reason to the problems.</summary>
    internal static string? Read(string file, ReadOnlySpan<byte> bytes, ProblemList problems)
    {
        try
        {
            if (bytes.Length <= MaxBytes)
                return InputFile.Text(bytes, "the file");
            problems.AddUnreadable(file, InputFile.TooLong("the file", MaxBytes));
        }
        catch (IOException e)
        {
            problems.AddUnreadable(file, e.Message);
        }

        return null;
    }
}
