namespace Orchestrator.Runtime.Wire;

/// <summary>
/// Reads a connection on a dedicated thread, which also handles the frames. Every launch, exit and reply crosses this socket. The thread
/// pool would switch threads twice for each: once when the socket is ready, and once for the work.
/// </summary>
public static class FrameReader
{
    private const int StackSize = 256 << 10;

    /// <summary>
    /// Completes when the connection has ended, and faults after an invalid frame. <paramref name="take"/> must not block for long.
    /// </summary>
    public static Task RunAsync(ShimStream stream, Action<FrameKind, uint, ShimMessage> take)
    {
        var ended = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        new Thread(Read, StackSize) { IsBackground = true, Name = "shim frames" }.Start();
        return ended.Task;

        void Read()
        {
            try
            {
                foreach (var (kind, id, message) in ShimFrame.ReadAll(stream))
                    take(kind, id, message);
                ended.SetResult();
            }
            catch (Exception error)
            {
                ended.SetException(error);
            }
        }
    }
}
